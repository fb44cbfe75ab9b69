# shellcheck shell=dash disable=SC2154
# programs: tools/cli/drydock
# tools: grep groupadd install setpriv tune2fs useradd
# files: docs/guide/fencing.md tools/install/drydock-agent.service tools/install/drydock-prober@.service
# files: tests/kernel/guest
# limit: 600
#
# A node whose own host is in trouble: its system disk stalls, or a container has a copy of its mount.
# shellcheck source=/dev/null
. /src/tests/kernel/guest/local-nodes.sh

# Dirty pages stay in the cache until something writes them back.
echo 0 >/proc/sys/vm/dirty_writeback_centisecs
mount -t cgroup2 none /sys/fs/cgroup
make_plain_target system 96
mkfs.ext4 -q /dev/mapper/system
mkdir /system
mount -o noatime /dev/mapper/system /system
cp /bin/drydock /system
sync

make_target d1 32
make_node a
guide a 'Create the user'
guide a 'Prepare the disk'
guide a 'Configure each node'
cat >/tmp/a/etc/drydock/node.json <<END
{"node": 0, "volumes": {"broker-a": {
  "disk": "$(id_of d1 a)", "target": "nvmet", "mount": "/srv/broker-a", "secret_file": "/etc/drydock/broker-a.secret",
  "application": {"start": ["/tmp/application"], "ready": ["/tmp/is-ready"]},
  "fencing": {"interval": "1 s", "misses": 8, "quiesce": "1 s"}}}}
END
printf '#!/bin/sh\nsleep 9999\nexit\n' >/tmp/application
cat >/tmp/is-ready <<'END'
#!/bin/sh
grep -qs '^Name:.application$' /proc/[0-9]*/status
END
chmod 755 /tmp/application /tmp/is-ready
no_application() { ! /tmp/is-ready; }
has_state() { grep -q "^State:.$2" "/proc/$1/status"; }
# start_agent SETPRIV_OPTION...: the agent and its keepers run from the system disk.
start_agent() {
  nsenter -t "$(pid_of a namespace)" -m /bin/setpriv "$@" /system/drydock serve agent >>"$OUT/a/drydock-agent.log" 2>&1 &
  agent=$!
  await logged a "$audit" 'started on'
}
start_prober() { : >"$OUT/a/$prober.log" && on a systemctl enable --now "$prober"; }
has_stopped() { await is_gone "$(pid_of a "$prober")"; }
# This evicts every page that is not locked, as a lack of memory does.
evict() { echo 1G >/sys/fs/cgroup/memory.reclaim 2>/dev/null || true; }
waits_for_disk() { evict && has_state "$(keeper_of a)" D; }
set_expiry() { printf '%b\0\0\0\0\0\0\0' "$1" | on a dd of=/run/drydock/broker-a.watchdog conv=notrunc status=none; }
# expire_during_stall COMMAND...: ends the prober and the agent, stalls the system disk, runs the command, and only
# then lets the watchdog expire.
expire_during_stall() {
  kill -KILL "$(pid_of a "$prober")" "$agent"
  has_stopped
  await is_gone "$agent"
  set_expiry '\0'
  expect 'control: the application runs before the expiry' 1 '' no_application
  hang system
  "$@"
  set_expiry '\01'
}
end_stall() {
  resume system
  await is_gone "$(keeper_of a)"
  : >"$OUT/a/$audit"
}

# With this limit, only the capability lets a process lock its memory.
# shellcheck disable=SC3045
ulimit -l 64
start_agent
start_prober
await in_state a Master
has_nice() { [ "$(cut -d ' ' -f 19 "/proc/$1/stat")" = "$2" ]; }
check 'the keeper has a raised priority' await has_nice "$(keeper_of a)" -20
check 'the application has not' has_nice "$(broker_of a)" 0
expect 'the application has no capability' 1 '' grep -E '^Cap(Prm|Eff|Amb):.*[1-9a-f]' "/proc/$(broker_of a)/status"
expect 'nothing warns of unlocked memory' 1 '' \
  on a sh -c "drydock serve agent --check 2>&1 | grep 'cannot lock' - $OUT/a/drydock-agent.log"
evict_often() { for _ in 1 2 3 4 5; do evict; done; }
expire_during_stall evict_often
check 'the watchdog kills while the system disk stalls' await no_application
end_stall

expect '--check warns if memory cannot be locked' 0 'warning: .*cannot lock its memory.*CAP_IPC_LOCK' \
  on a /bin/setpriv --bounding-set -ipc_lock drydock serve agent --check
start_agent --bounding-set -ipc_lock,-sys_nice
start_prober
check 'a node serves without the capabilities' await in_state a Master
check 'its keeper warns' logged a drydock-agent.log 'warning keeper: .*cannot lock its memory'
expire_during_stall check 'control: that keeper waits for the stalled disk' await waits_for_disk
expect 'control: its application outlives the lease' 1 '' no_application
end_stall

start_agent
start_prober
await in_state a Master
on a unshare -m sh -c 'echo $$ >/tmp/container.pid; exec sleep 9999' &
wait_for 60 test -s /tmp/container.pid
# The prober's own syncs commit the journal, but do not write this file's data.
on a sh -c 'echo not-synced-by-its-writer >/srv/broker-a/offsets'
is_on_disk() { /bin/grep -qF not-synced-by-its-writer /run/targets/d1/image; }
expect 'control: a new file is only in the cache' 1 '' is_on_disk
guide a 'Stop a node'
has_stopped
check 'a stop writes the data although a container has the mount' is_on_disk
check 'that stop is not clean' logged a "$prober.log" 'stopped, but /srv/broker-a may still be mounted'
check 'the agent says how to find the container' logged a "$audit" 'still in use.*mountinfo'
start_prober
await logged a "$prober.log" 'step unmount'
check 'the next prober does not take the disk for unmounted' logged a "$prober.log" 'step unmount denied'
kill "$(cat /tmp/container.pid)"
check 'the node serves again when the container has ended' await in_state a Master
guide a 'Stop a node'
has_stopped
check 'control: without a container, the stop is clean' logged a "$prober.log" 'stopped cleanly'

start_prober
await in_state a Master
kill -STOP "$(pid_of a "$prober")"
on a sh -c 'echo lost >/srv/broker-a/offsets'
fail_io d1
guide a 'Stop a node'
kill -CONT "$(pid_of a "$prober")"
has_stopped
check 'a disk that fails its writes is unmounted' is_idle a
check 'that stop is not clean either' logged a "$prober.log" 'stopped, but .* lost writes'
