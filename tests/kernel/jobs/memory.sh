# shellcheck shell=dash
# programs: tools/cli/drydock
# files: tests/cases/drills/small-memory.json
# memory: 2048
# limit: 800
#
# A host's memory with cgroup v2. tests/drills/real_memory.py uses the version that the machine has.
cd /tmp || exit
mount -t tmpfs none /tmp
run() { drydock run /src/tests/cases/drills/small-memory.json --world linux "$@"; }
briefly() { run --set phases/warm/until/occurrence=2 --json; }
has_no_groups() { ! ls -d /sys/fs/cgroup/*/; }

expect "without cgroups, the limit is not applied" 0 'NOT applied: this process has no memory controller' briefly
mount -t cgroup2 none /sys/fs/cgroup
expect "neither is it while the controller is off" 0 'NOT applied: .* does not enable' briefly
check "the run leaves the controller off" test -z "$(cat /sys/fs/cgroup/cgroup.subtree_control)"

echo +memory >/sys/fs/cgroup/cgroup.subtree_control
check "with the controller, a recovery reads evicted pages" \
  run --set '/expectations=[{"of": "a-host", "every_run": "disk.read_bytes_per_s > 100000"}]'
check "the cgroup is removed" has_no_groups

# This shrinks the run's own cgroup below the size of its broker.
run --set load/producers/p/rate=1/s --set phases/warm=20s --set phases/hold=1s --set faults/plan=[] >killed &
has_pages() { grep -Eqs '^file [0-9]{7}' /sys/fs/cgroup/*/memory.stat; }
wait_for 120 has_pages
echo 0 | tee /sys/fs/cgroup/*/memory.max
wait
check "a broker that the kernel kills for memory is reported as that" grep -A2 'OOM killer' killed
check "its cgroup is removed too" has_no_groups
