"""Generates Compose projects for reader_originals.py.

Every broker's file has another value of KEY, so that value shows which file a broker has read.
"""

import json
import textwrap

KEY = "flushIntervalCommitLog"
FILES = [f"{folder}{name}.conf" for folder in ("", "conf/", "sub/", "sub/conf/") for name in "abc"]


class Project:
    """`files` has the bytes by path, and `named` the files to give with -f, if any."""

    def __init__(self, rng):
        self.rng = rng
        self.rarity = rng.choice([0, 0.1, 0.3])
        self.files = {name: f"{KEY}={100 + i}\n".encode() for i, name in enumerate(FILES)}
        for name in (".env", "sub/.env", "x.env", "y.env", "sub/x.env", "sub/y.env"):
            self.files[name] = "".join(self.env_line() for _ in range(rng.randint(0, 4))).encode()
        if rng.random() < 0.3:
            self.files[".env"] += b"COMPOSE_PROFILES=p\n"
        main = rng.choice(["compose.yaml", "docker-compose.yml"])
        self.save(main, self.main_document())
        for name in ("compose.override.yaml", "compose.override.yml", "docker-compose.override.yml"):
            if rng.random() < 0.25:
                self.save(name, self.overlay())
        further = rng.sample(["prod.yaml", "sub/site.yaml"], rng.choice([0, 0, 1, 2]))
        for name in further:
            self.save(name, self.overlay())
        self.named = [main, *further] if further or rng.random() < 0.2 else []

    def pick(self, ordinary, rare):
        return self.rng.choice(rare if self.rng.random() < self.rarity else ordinary)

    def word(self):
        """Returns a value that usually becomes a, b or c."""
        form = self.pick(
            ["@", "@", "${V:-@}", "${V-@}"],
            ["$V", "${V}", "${V:-${M:-@}}", "${V:+@}", "${V+@}", "${R:?no}", "", "$$V", "${V:=@}"],
        )
        return form.replace("V", self.rng.choice("MN")).replace("@", self.rng.choice("abc"))

    def env_line(self):
        form = self.pick(
            ["K=@", "K=@", 'K="@"', "export K=@", "# K=@", "K=@ # note"],
            ["K='@'", "K", "K: @", "  K = @ ", "K\u00a0=@", "T='x\nK=@\n'", 'T="x\\"\nK=@\n"', "K=@\r"]
            + ["K=@#x", 'K="@" # "', "K=@\t# x", 'T="x" K=@', "K= # @"],
        )
        return form.replace("K", self.rng.choice("MN")).replace("@", self.word()) + "\n"

    def command(self):
        path = f"/c/{self.word()}.conf"
        script = f"mqbroker -c /c/$${{{self.rng.choice('MN')}:-a}}.conf"
        return self.pick(
            [f"mqbroker -c {path}", ["mqbroker", "-c", path], f"bash -c '{script}'", ["bash", "-c", script]],
            [f"mqbroker -n x:1;y:1 -c {path}", f'mqbroker -n "x:1;y:1" -c {path}', f"mqbroker -c {path} &"]
            + [f'bash -c "true\\n{script}"', f"mqbroker -c /c/b.conf -c {path}", f"mqbroker\n-c '{path}'\n"],
        )

    def volume(self, whole=False):
        folder = self.pick([".", "./conf"], ["${PWD}", "$PWD/conf", "./conf/", "./conf/.."])
        source, target = f"{folder}/{self.word()}.conf", f"/c/{self.rng.choice('abc')}.conf"
        if whole or self.rng.random() < 0.3:
            source, target = folder, self.pick(["/c"], ["/c/"])
        short = f"{source}:{target}"
        return self.rng.choice([short, short + ":ro", {"type": "bind", "source": source, "target": target}])

    def changes(self):
        name = self.rng.choice("MN")
        optional = [{"path": "none.env", "required": False}, {"path": "y.env", "format": "raw"}]
        keys = {
            "command": self.pick([self.command()], [self.command(), None]),
            "volumes": self.pick([[self.volume()]], [[self.volume(), self.volume()], "!reset []"]),
            "environment": self.pick(
                [{name: self.word()}, [f"{name}={self.word()}"]], [[name], {name: None}, "!reset {}", {}]
            ),
            "env_file": self.pick(["x.env", ["x.env", "y.env"], ["y.env"]], [[each] for each in optional]),
            "image": self.pick(["apache/rocketmq:5.3.3"], ["apache/rocketmq:${TAG:-4.9.8}"]),
        }
        rare = [{"entrypoint": "nohup"}, {"entrypoint": []}, {"Volumes": []}, {"volumes_from": ["data"]}]
        return dict(self.rng.sample(list(keys.items()), self.rng.randint(1, 3))) | self.pick([{}], rare)

    def service(self):
        keys = {"image": "apache/rocketmq:5.3.3"} | self.changes() | {"command": self.command()}
        return keys | {"volumes": [self.volume(True), *[self.volume()] * self.rng.randint(0, 1)]}

    def activity(self):
        return self.rng.choice([{}, {"profiles": ["p"]}, {"profiles": ["q"]}, {"deploy": {"replicas": 0}}])

    def main_document(self):
        self.save("sub/base.yaml", {"services": {"base": self.service()}})
        extended = {"extends": {"file": "sub/base.yaml", "service": "base"}} | self.changes()
        services = {
            "one": self.rng.choice([self.service(), extended]),
            "two": self.rng.choice([self.service(), {"extends": "one"} | self.changes()]) | self.activity(),
            "data": {"image": "busybox", "command": "true", "volumes": ["./sub/c.conf:/c/a.conf"]},
        }
        options = self.pick([{}], [{"env_file": "x.env"}, {"project_directory": "."}])
        entry = self.rng.choice(["sub/base.yaml", {"path": "sub/base.yaml"} | options])
        return {"services": services} | ({"include": [entry]} if self.rng.random() < 0.3 else {})

    def overlay(self):
        choices = [{"one": self.changes()}, {"two": self.changes() | self.activity()}]
        return {"services": self.pick(choices, [{"three": self.service()}, {"one": self.service()}, {}])}

    def save(self, name, document):
        text = "".join(f"{key}:\n  {json.dumps(value)}\n" for key, value in document.items())
        text = text.replace('"!reset []"', "!reset []").replace('"!reset {}"', " !reset {}")
        saved = [textwrap.indent(text, "  "), text.replace(":\n", " :\n"), text.replace("\n", "\r\n")]
        self.files[name] = self.pick([text], saved).encode(self.pick(["utf-8"], ["utf-16", "utf-8-sig"]))
