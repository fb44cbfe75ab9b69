"""A real Slurm cluster of one node: munged, slurmctld and slurmd in the foreground, on loopback.

It has its own key, socket, ports and configuration, so it never meets a Slurm that the machine uses. The
daemons listen on the address of the host's name. nss_wrapper therefore calls the host "localhost".
"""

import contextlib
import os
import pwd
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from pathlib import Path

LIMIT_S = 120  # This limit only turns a hang into a failure.
CONF = """ClusterName=test
SlurmctldHost=localhost(127.0.0.1)
SlurmctldPort={ports[0]}
SlurmdPort={ports[1]}
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser={user}
SlurmdUser={user}
AuthInfo=socket={folder}/munge.socket
StateSaveLocation={folder}/state
SlurmdSpoolDir={folder}/spool
SlurmctldPidFile={folder}/slurmctld.pid
SlurmdPidFile={folder}/slurmd.pid
PlugStackConfig={folder}/plugstack.conf
MailProg=/bin/true
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=1,sched_min_interval=0
SlurmdParameters=config_overrides
MessageTimeout=60
ReturnToService=2
NodeName=localhost NodeAddr=127.0.0.1 CPUs=4
PartitionName=test Nodes=localhost Default=YES State=UP
"""


class RealSlurm(contextlib.ExitStack):
    """Runs the cluster inside a `with` block. Its clients need the variables in `environment`."""

    def __init__(self):
        super().__init__()
        self._folder = Path(self.enter_context(tempfile.TemporaryDirectory()))
        self._daemons = {}
        own = ("SLURM", "SBATCH", "SQUEUE", "SCANCEL", "SINFO")
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith(own)}
        self.environment.update(
            PATH=os.environ["PATH"] + ":/usr/sbin", SLURM_CONF=str(self._folder / "slurm.conf"),
            LD_PRELOAD="libnss_wrapper.so", NSS_WRAPPER_HOSTNAME="localhost",
            NSS_WRAPPER_HOSTS=str(self._folder / "hosts"))

    def start(self):
        folder = self._folder
        folder.chmod(0o755)
        for name in ("state", "spool"):
            (folder / name).mkdir()
        (folder / "hosts").write_text("127.0.0.1 localhost\n")
        (folder / "munge.key").touch(0o600)
        (folder / "munge.key").write_bytes(secrets.token_bytes(128))
        # --force accepts the permissions of a temporary directory.
        self._run("munged", "--foreground", "--force", f"--socket={folder}/munge.socket",
                  *(f"--{name}-file={folder}/munge.{name}" for name in ("key", "pid", "seed")))
        self.wait_for("munged", (folder / "munge.socket").exists)
        with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as two:
            ports = [server.getsockname()[1] for server in (one, two)]
        user = pwd.getpwuid(os.getuid()).pw_name
        (folder / "slurm.conf").write_text(CONF.format(folder=folder, ports=ports, user=user))
        self._run("slurmctld", "-D")
        self._run("slurmd", "-D", "-N", "localhost")
        self.wait_for("an idle node", lambda: self.client("sinfo", "--noheader", "--format=%T") == "idle")
        self.callback(self._cancel_jobs)

    def client(self, *words, **options):
        """Runs one of Slurm's commands against this cluster, and returns its output."""
        return subprocess.run(words, env=self.environment, capture_output=True, text=True, check=False,
                              timeout=LIMIT_S, **options).stdout.strip()

    def wait_for(self, what, condition):
        """Polls the condition, and exits if a daemon has ended or the limit is reached."""
        end = time.monotonic() + LIMIT_S
        while not condition():
            if time.monotonic() > end or any(daemon.poll() is not None for daemon in self._daemons.values()):
                logs = [(self._folder / f"{name}.log").read_text()[-2000:] for name in self._daemons]
                sys.exit("\n".join([f"waited in vain for {what}", *logs]))
            time.sleep(0.1)

    def _cancel_jobs(self):
        self.client("scancel", "--partition=test")
        self.wait_for("an empty queue", lambda: not self.client("squeue", "--noheader"))

    def _run(self, name, *arguments):
        program = shutil.which(name, path=self.environment["PATH"])
        if program is None:
            sys.exit(f"this test needs {name}; run tools/install-packages test")
        with open(self._folder / f"{name}.log", "wb") as log:
            daemon = subprocess.Popen([program, *arguments], cwd=self._folder, env=self.environment,
                                      stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self._daemons[name] = daemon
        self.callback(daemon.wait)
        self.callback(daemon.kill)
