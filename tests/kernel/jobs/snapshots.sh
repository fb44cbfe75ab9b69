# shellcheck shell=dash
# programs: tools/cli/drydock tests/programs/snapshot-subject
# tools: setpriv seq
# files: tests/cases/drills/snapshot.json
# memory: 1024
# limit: 800
#
# Takes a snapshot as a user without privileges, under Yama's default restriction. The drill's program
# checks its own state in each branch.
echo 1 >/proc/sys/kernel/yama/ptrace_scope
mkdir /tmp/drill
cd /tmp/drill || exit
cp /src/tests/cases/drills/snapshot.json /bin/snapshot-subject .
chmod 777 .
check 'the runs pass' /bin/setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/tmp/drill \
  drydock run snapshot.json --allow-programs --seed 1..2 --timelines 0 --out out
expect 'all six are branches' 0 '^6$' sh -c 'grep -l "branch of a snapshot" out/program-logs/* | wc -l'
