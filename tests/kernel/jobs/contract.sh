# shellcheck shell=dash
# The contracts of reservations and host control, and the tests of the Linux backend.
# programs: tests/kernel/kernel-contract
# limit: 600
# qemu: -blockdev driver=null-co,node-name=zeros,size=16777216,read-zeroes=on
# qemu: -device nvme,serial=pcie-disk,drive=zeros

# These are negative controls of the harness. The job ends if one of the checks passes.
fails() { (RESULTS=/tmp/results && : >"$RESULTS" && "$@" && rm -f /run/check-failed && grep '^not ok' "$RESULTS"); }
fails check fact false
fails expect fact 0 right echo wrong
fails gtest kernel-contract --gtest_filter=None

# Dirty pages stay in the cache until a test writes them back.
echo 0 >/proc/sys/vm/dirty_writeback_centisecs
wait_for 60 test -b /dev/nvme0n1
gtest kernel-contract --gtest_filter='-NvmeMultipath.*'
