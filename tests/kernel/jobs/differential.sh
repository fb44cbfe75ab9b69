# shellcheck shell=dash
# programs: tests/kernel/differential/differential
# limit: 600
# The simulator and the kernel answer the same commands; see tests/kernel/differential.
make_target shared 16
for host in a b c; do attach shared "$host"; done
DEVICES="$(id_of shared a) $(id_of shared b) $(id_of shared c)"
export DEVICES MOUNT_POINT=/mnt SEEDS="${SEEDS:-20}" FILE_SEEDS="${FILE_SEEDS:-2}"

check 'the simulated nvmet answers as the kernel does' differential --gtest_filter='Reservations.*'
delay_writes_at shared 8 800
check 'validate device finds a missing reservation, a plain preempt, a missing purge and other defects' \
  differential --gtest_filter='SlowDevice.*'

# Nothing becomes durable unless a script asks for it, however slow the guest is.
echo 0 >/proc/sys/vm/dirty_writeback_centisecs
make_plain_target files 16
mkdir /mnt
cat >/bin/disk <<'END'
#!/bin/sh -eu
. /helpers.sh
case $1 in
  fail) fail_io files ;;
  hang) hang files ;;
  heal) delay_writes files 0 ;;
  format | power-loss)
    # Whatever the unmount tries to write is lost.
    fail_io files
    if grep -q ' /mnt ' /proc/mounts; then umount /mnt; fi
    delay_writes files 0
    if [ "$1" = format ]; then mkfs.ext4 -q -F -b 4096 -E nodiscard,lazy_itable_init=0 /dev/mapper/files >/dev/null; fi
    mount -t ext4 -o commit=3600 /dev/mapper/files /mnt
    ;;
esac
END
chmod +x /bin/disk
check 'the simulated ext4 answers as the kernel does' differential --gtest_filter='Ext4.*'
