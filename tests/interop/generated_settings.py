"""Generates broker.conf files as people type them: with blanks, other letter case, comments and repeats."""

BOOLEAN = ["true", "false"]
# These keys depend on each other, so a file has many of them.
INTERACTING = {
    "flushDiskType": ["SYNC_FLUSH", "SYNC_FLUSH", "ASYNC_FLUSH"],
    "brokerRole": ["SYNC_MASTER", "ASYNC_MASTER", "SLAVE"],
    "brokerId": ["0", "1", "1", "2", "3", "-1"],
    "transientStorePoolEnable": ["true", "true", "false"],
    "listenPort": ["10911", "20911"],
    "haListenPort": ["10912", "30912", "0", "-1"],
    "brokerName": ["broker-a", "b"],
}
OTHERS = {
    "accessMessageInMemoryMaxRatio": ["20", "60"],
    "brokerClusterName": ["DefaultCluster", "orders"],
    "brokerIP1": ["127.0.0.1"],
    "deleteWhen": ["04", "04;16"],
    "diskMaxUsedSpaceRatio": ["5", "88", "99", "120"],
    "enableControllerMode": BOOLEAN,
    "enableDLegerCommitLog": BOOLEAN,
    "haMasterAddress": ["127.0.0.1:10912"],
    "mapedFileSizeCommitLog": ["1048576"],
    "mappedFileSizeConsumeQueue": ["300000", "300001"],
    "messageDelayLevel": ["1s 5s 2m"],
    "namesrvAddr": ["127.0.0.1:9876", "127.0.0.1:9876;127.0.0.2:9876;"],
    "storePathCommitLog": ["/data/log"],
    "storePathRootDir": ["/data/store"],
}
SPELLINGS = [
    *(pattern.format for pattern in ("{} ", "{} ", "{}  ", "{}\t", "{} # why", "{}#why", '"{}"', "{};", "",
                                     "\\ {}", "{}\\u0020", "\\\n   {}")),
    str.lower, str.upper, str.title,
]
NUMBER_SPELLINGS = [pattern.format
                    for pattern in ("+{}", "0{}", "{}L", "{}.0", "{}*2", "0x{}", "{}" + "0" * 20)]
LINES = ["{}={}"] * 10 + ["{} = {}", "  {}={}", "\t{}\t=\t{}", "{}: {}", "{} {}", "#{}={}", "! {}={}"]


def choices_for(defaults):
    """Returns some values for each boolean and number among RocketMQ's defaults."""
    return {key: BOOLEAN if value in BOOLEAN else [value, str(int(value) // 2 + 1), str(int(value) + 1)]
            for key, value in sorted(defaults.items()) if value in BOOLEAN or value.isdigit()}


def generated_file(source, choices):
    keys = [key for key in INTERACTING if source.random() < 0.7]
    keys += source.sample(list(OTHERS), 3) + source.sample(list(choices), 8)
    keys += source.sample(keys, 2)
    source.shuffle(keys)
    lines = []
    for key in keys:
        value = source.choice((choices | INTERACTING | OTHERS)[key])
        if source.random() < 0.35:
            value = source.choice(SPELLINGS + (NUMBER_SPELLINGS if value.isdigit() else []))(value)
        spelt = source.choice([key] * 30 + [key.lower(), key[0].upper() + key[1:]])
        lines.append(source.choice(LINES).format(spelt, value))
    start = source.choice(["", "", "", "# 主节点\n", "# ends with \\\n", "\ufeff"])
    text = start + "\n".join(lines) + source.choice(["", "\n"])
    return text.replace("\n", source.choice(["\n", "\n", "\r\n", "\r"])).encode()
