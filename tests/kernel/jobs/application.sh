# shellcheck shell=dash disable=SC2154
# programs: tools/cli/drydock
# tools: groupadd install setpriv tune2fs useradd
# files: docs/guide/fencing.md tools/install/drydock-agent.service tools/install/drydock-prober@.service
# files: tests/kernel/guest
# limit: 600
#
# Runs scripts as the application of a volume: some that fail, and one that is hard to stop.
# shellcheck source=/dev/null
. /src/tests/kernel/guest/local-nodes.sh

make_target d1 32
make_node a
on a mount --make-rshared / # As under systemd.
guide a 'Create the user'
guide a 'Prepare the disk'
guide a 'Configure each node'
# The guest has no Java.
mkdir -p /opt/rocketmq/bin
install /bin/true /opt/rocketmq/bin/mqbroker
sed 's|"/usr/bin/env", "JAVA_HOME=[^"]*",|"/bin/env",|' /tmp/a/etc/drydock/node.json >/tmp/no-java.json
expect '--check notices that RocketMQ finds no Java' 0 'warning: .*no /bin/java.*JAVA_HOME' \
  on a drydock serve agent --check --conf /tmp/no-java.json
make_target d2 16
attach d2 a
printf 'label: gpt\n2: name=drydock-lease, size=1MiB\n' | sfdisk --quiet "$(device_of d2 a)"
cat >/tmp/a/etc/drydock/node.json <<END
{"node": 0, "volumes": {"broker-a": {
  "disk": "$(id_of d1 a)", "target": "nvmet", "mount": "/srv/broker-a", "secret_file": "/etc/drydock/broker-a.secret",
  "application": {"start": ["/tmp/app", "[a, b] \$HOME"], "ready": ["/tmp/is-ready"], "stop_signal": "SIGUSR1"},
  "fencing": {"interval": "1 s", "misses": 8, "step_timeout": "24 s", "quiesce": "1 s"}},
 "other": {"disk": "$(id_of d2 a)", "target": "nvmet", "mount": "/srv/other", "secret_file": "/etc/drydock/other.secret",
  "application": {"start": ["/bin/true"], "ready": ["/bin/true"]}}}}
END
install -m 640 -g 970 /proc/sys/kernel/random/uuid /tmp/a/etc/drydock/other.secret
on a sh -c 'mkdir -p /srv/other && mount -t tmpfs other-volume /srv/other'
# script NAME: replaces /tmp/NAME by the standard input.
script() { cat >/tmp/next && chmod 755 /tmp/next && mv /tmp/next "/tmp/$1"; }
no_process() { ! grep -qs "$1" /proc/[0-9]*/cmdline; }
daemon='98765[4]'
serves_again() { rm /tmp/ready && await test -e /tmp/ready && await in_state a Master; }

printf '#!/bin/sh\nsleep 87654321\nexit\n' | script is-ready
echo '#!/no/such/shell' | script app
guide a 'Start each node'
check 'a command that cannot start is named' await logged a drydock-agent.log 'keeper: `/tmp/app.*status 127'
printf '#!/bin/sh\nsleep 9999\n' | script app
check 'a command that never becomes ready is named' await logged a "$prober.log" 'ready time-out.*/tmp/app.*/tmp/is-ready'
printf '#!/bin/sh\ntest -e /tmp/ready\n' | script is-ready
# Its daemon leaves the session, uses the mount and ignores the stop signal.
script app <<'END'
#!/bin/sh
cd /srv/broker-a
cat /proc/$$/comm >/tmp/own-name
(trap '' USR1; setsid sleep 987654 &)
sh -c 'trap "touch /tmp/signalled; exit" USR1; echo "$(id -u) $0" >/tmp/ready; sleep 9999 & wait' "$1"
exit
END
await in_state a Master
expect 'each failed attempt has released the disk' 0 \
  'ready denied( [a-z-]+ ok)* release ok.*ready time-out( [a-z-]+ ok)* release ok' \
  sh -c "awk '\$4 == \"step\" { print \$5, \$6 }' $OUT/a/$prober.log | xargs"
check 'a readiness command that hangs is killed with its children' no_process '8765432[1]'
# shellcheck disable=SC2016
check 'the application runs as the user, with its argument unchanged' grep -Fx '970 [a, b] $HOME' /tmp/ready
check 'it finds itself in /proc by its process id' grep -x app /tmp/own-name
check "the node's /proc is unchanged" on a test -e "/proc/$(keeper_of a)"
check 'the node still has the mount of another volume' on a grep other-volume /proc/mounts
expect 'the application does not keep that mount in use' 1 '' grep other-volume "/proc/$(keeper_of a)/mounts"
check 'the file system has the mount option of the guide' grep -Ex 'dioread_lock|nodioread_nolock' /proc/fs/ext4/*/options
expect 'control: the daemon runs' 1 '' no_process "$daemon"

kill -STOP "$(pid_of a "$prober")" "$(pid_of a drydock-agent)"
check 'the watchdog kills all processes without the prober and the agent' await no_process "$daemon"
kill -CONT "$(pid_of a drydock-agent)" "$(pid_of a "$prober")"
check 'the node starts the application again' serves_again

kill -STOP "$(pid_of a "$prober")"
kill -KILL "$(keeper_of a)"
check 'no process outlives its watchdog' await no_process "$daemon"
kill -CONT "$(pid_of a "$prober")"
check 'a dead application loses the disk, although its readiness command succeeds' await in_state a Shadow
serves_again

rm -f /tmp/signalled
guide a 'Stop a node'
await logged a "$prober.log" 'stopped cleanly'
check 'the stop signal reaches a child of the start script' test -e /tmp/signalled
check 'the watchdog does not shorten a requested stop' logged a "$prober.log" 'shutdown: stop-service: timed'
check 'the daemon that ignores the signal is gone' no_process "$daemon"
check 'the disk is unmounted' is_idle a
