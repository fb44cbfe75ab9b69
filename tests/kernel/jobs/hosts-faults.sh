# shellcheck shell=dash
# programs: tools/cli/drydock
# files: scenarios/linux/real-hosts.json
# nodes: a b
# memory: 256
# limit: 2000
# The refusals that need a node, the other faults, local nodes, and the cleanup after a signal.
# shellcheck source=/dev/null
. /network.sh
start_network

# with NAME FAULTS OPTION...: runs the drill with these faults.
with() {
  local name="$1" plan="$2"
  shift 2
  drill "$name" /src/scenarios/linux/real-hosts.json --set 'matrix/failure={"one": {}}' --set "faults/plan=[$plan]" "$@"
}
at_once='"on": "a", "when": {"at": "0 s"}'
written() { cat /sys/block/dm-*/stat | awk '{ sectors += $7 + $14 } END { print sectors }'; }
# Ends with status 99 unless the command prints one line and writes nothing.
harmless() {
  local before output status=0
  before=$(written)
  output=$("$@" 2>&1) || status=$?
  echo "$output"
  [ "$(echo "$output" | wc -l)" = 1 ] && [ "$(written)" = "$before" ] && [ ! -e "$OUT/refused" ] || return 99
  return "$status"
}
# refused WHAT REGEX FILE SED_SCRIPT [FAULT]
refused() {
  sed "$4" "$3" >/tmp/edited.json
  HOSTS=/tmp/edited.json
  expect "$1 is refused in one line, and nothing is written" 2 "$2" \
    harmless with refused "{\"do\": \"${5:-host.pause}\", $at_once}"
  unset HOSTS
}

make_target d2 128
make_target other 128
make_target small 16
make_plain_target plain 16
for target in d2 other small plain; do
  attach $target c
  attach $target d
done
cat >/tmp/local.json <<END
{"hosts": {
  "a": {"at": "local", "address": "127.0.0.2", "disks": {"d1": "$(id_of d2 c)"}},
  "b": {"at": "local", "address": "127.0.0.3", "disks": {"d1": "$(id_of d2 d)"}},
  "client-host": {"at": "local", "address": "127.0.0.1"}
}}
END
d2=$(nguid_of d2)
refused 'an unknown host' 'b: ssh: Could not resolve' /tmp/hosts.json 's/node-b/node-none/'
refused 'a missing program' 'b: .*not found' /tmp/hosts.json 's/"at": "node-b",/& "program": "none",/'
refused 'the address of another host' 'b: cannot listen' /tmp/hosts.json 's/10.77.2.2/10.77.2.9/'
refused 'a node without privileges' 'needs root' /tmp/local.json 's/"at": "local",/& "program": "su nobody -c \\"drydock serve host\\" #",/'
refused 'the same path twice' 'its own path' /tmp/local.json "s/$(host_id_of d)/$(host_id_of c)/"
refused 'two different disks' 'two paths to one namespace' /tmp/local.json "/127.0.0.3/s/$d2/$(nguid_of other)/"
refused 'a disk without reservations' 'has no reservations' /tmp/local.json "s/$d2/$(nguid_of plain)/"
refused 'a small disk' 'the drill needs 123 MiB' /tmp/local.json "s/$d2/$(nguid_of small)/"
refused 'disk.cut without NVMe/TCP' 'needs NVMe/TCP' /tmp/local.json '' disk.cut
mkfs.ext4 -q "$(device_of other c)"
refused 'a file system' 'has a file system' /tmp/local.json "s/$d2/$(nguid_of other)/"
mkdir /mnt
mount -o ro "$(device_of other c)" /mnt
refused 'a mounted disk' 'is mounted at /mnt' /tmp/local.json "s/$d2/$(nguid_of other)/"
umount /mnt
dd if=/dev/zero of="$(device_of other c)" bs=64k count=1 conv=fsync status=none
partition other c
refused 'a partition table' 'has a partition table' /tmp/local.json "s/$d2/$(nguid_of other)/"

export HOSTS=/tmp/local.json
expect 'two local nodes survive disk errors' 0 '^PASS' with error "{\"do\": \"disk.error\", $at_once}" \
  --set topology/brokers/broker-a/fencing/interval=3s # Both nodes share this guest's one CPU.
unset HOSTS
expect 'a very slow disk causes a takeover' 0 '^PASS' with slow "{\"do\": \"disk.slow\", \"factor\": 15000, $at_once}"
expect 'with health checks, a partition causes a takeover' 0 '^PASS' \
  with partition "{\"do\": \"net.partition\", $at_once}" --set topology/brokers/broker-a/fencing/health=auto
boot_of_a() { ssh node-a cat /proc/sys/kernel/random/boot_id; }
boot=$(boot_of_a)
expect 'a node that has lost power gets its broker back' 0 '^PASS' \
  with power "{\"do\": \"host.power-loss\", $at_once, \"for\": \"1 s\"}" --expect 'takeovers >= 2' \
  --set topology/brokers/broker-a/fencing/failback=2s --set topology/brokers/broker-a/fencing/interval=2s \
  --set 'phases/hold={"at_most": "300 s", "until": {"event": "fence.master", "occurrence": 2}}'
check 'one of the takeovers is a failback' grep -q '"failback": true' "$OUT/power/result.json"
check 'that node has booted again' test "$(boot_of_a)" != "$boot"
check 'the drills leave nothing behind' nothing_is_left

is_hung() { ssh node-a 'grep -qs 1 /sys/block/dm-0/dm/suspended && nft list tables | grep -q drydock' || ! sleep 1; }
# signalled SIGNAL: sends it to a drill while the disk hangs and the network is cut.
signalled() {
  drydock run /src/scenarios/linux/real-hosts.json --set 'matrix/failure={"one": {}}' --set phases/hold=300s \
    --set "faults/plan=[{\"do\": \"disk.hang\", $at_once}, {\"do\": \"net.partition\", $at_once}]" \
    --world linux --hosts /tmp/hosts.json --destroy-data &
  wait_for 300 is_hung
  kill "-$1" $!
  wait $!
}
expect 'SIGTERM interrupts a drill' 130 '' signalled TERM
check 'the interrupted drill leaves nothing behind' nothing_is_left
expect 'SIGKILL ends a drill' 137 '' signalled KILL
for node in a b; do
  check "node $node then cleans itself up" \
    wait_for 120 ssh node-$node 'sleep 1; ! pidof drydock && ! ls -d /run/drydock* /sys/block/dm-* 2>/dev/null | grep .'
done
