# shellcheck shell=dash
# programs: tools/cli/drydock tests/programs/snapshot-subject
# tools: setpriv seq
# files: tests/cases/drills/snapshot.json
# memory: 1024
#
# Takes a snapshot as a user without privileges, under Yama's default restriction.
echo 1 >/proc/sys/kernel/yama/ptrace_scope
mkdir /tmp/drill
cd /tmp/drill || exit
cp /src/tests/cases/drills/snapshot.json /bin/snapshot-subject .
chmod 777 .
run() {
  setpriv --reuid 65534 --regid 65534 --clear-groups env HOME=/tmp/drill \
    drydock run snapshot.json --allow-programs --seed 1..2 --timelines 0 --out "$1"
}
fingerprints() { grep -o '"fingerprint": *"[0-9a-f]*"' "$1/result.json"; }

check 'the runs pass' run out
expect 'all six are branches' 0 '^6$' sh -c 'grep -l "branch of a snapshot" out/program-logs/* | wc -l'
export DRYDOCK_SNAPSHOTS=off
check 'the cold runs pass' run cold
expect 'there are six fingerprints' 0 '^6$' echo "$(fingerprints out | sort -u | wc -l)"
check 'they are those of the cold runs' test "$(fingerprints out)" = "$(fingerprints cold)"
