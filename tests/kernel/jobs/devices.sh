# shellcheck shell=dash
# programs: tools/cli/drydock tests/kernel/libpcie-imitation.so
# limit: 600
# qemu: -blockdev driver=null-co,node-name=zeros,size=16777216,read-zeroes=on
# qemu: -device nvme,serial=pcie-disk,drive=zeros
#
# `validate device --inspect` and `serve agent --check` on QEMU's PCIe disk, on the kernel's target, and on
# that target behind pcie_imitation.cpp.
cd /tmp || exit
set -o pipefail
wait_for 60 test -b /dev/nvme0n1

inspect() { drydock validate device --inspect "$1" | tee /tmp/inspected | tr -s ' \n' ' '; }
# Prints the counts of writes, discards and flushes of all NVMe disks.
changes() { awk '{ print $5, $12, $16 }' /sys/block/nvme*/stat; }
cat /proc/sys/kernel/random/uuid >secret
chown nobody secret
chmod 600 secret
echo brokerName=a >broker.conf
check_node() {
  cat >node.json <<END
{"node": 0, "user": "nobody", "volumes": {"a": {"disk": "$1", "target": "spec", "mount": "/srv/a",
  "secret_file": "/tmp/secret", "broker_conf": "/tmp/broker.conf", "listen": "127.0.0.1:10911"}}}
END
  drydock serve agent --check --conf node.json
}

make_target shared 16 4096
make_plain_target plain 16
attach shared a
attach plain a
device=$(device_of shared a) id=nguid:$(nguid_of shared)
before=$(changes)
expect "QEMU's disk has no reservations, and is sent to validate disk" 0 \
  'QEMU.* serial:pcie-disk.* 16 MiB in blocks of 512 .*over pcie.*no reservations.*multi-attach.*validate disk DIR' \
  inspect /dev/nvme0n1
expect 'the identifier that it prints works' 0 /dev/nvme0n1 inspect "$(awk '/^Identifier/ { print $2 }' inspected)"
expect 'the advice for a target without reservations is to enable them' 0 'enable them on its target' inspect "$(id_of plain a)"
expect "the kernel's target has six types and no persistence" 0 \
  "4096 bytes.*over loop.*types 1, 2, 3, 4, 5, 6;.*forgets.* aaaaaaaa0.*No host is registered.*--a $id --b $id --b-host" \
  inspect "$device"
expect 'another kind of disk is sent to validate disk' 2 'validate disk DIR' inspect /dev/mapper/plain
expect 'a user without privileges is refused' 2 'as root' su nobody -c "drydock validate device --inspect $id"
expect "--check refuses QEMU's disk" 2 'node.json:.*/volumes/a/disk.*no Write Exclusive' check_node serial:pcie-disk
expect '--check refuses a target without reservations' 2 'no Write Exclusive' check_node "$(id_of plain a)"
expect '--check warns of a disk without persistence' 1 'forgets its reservation' check_node "$id"
check 'none of this has written to a disk' test "$(changes)" = "$before"

key=$((0x4444010000000100)) # It belongs to node 1.
expect 'none of it has changed a registration' 0 '^0$' \
  sh -c "printf '%s\n' generation 'register $key' 'acquire $key WE' | drydock validate path --destroy-data $id"
expect 'a device in use shows its holder' 0 '0x4444010000000100 of the host aaaa.* holds type 1.*may be in use' inspect "$id"
expect '--check notices two nodes with one identifier' 2 "other node's key" check_node "$id"
power_cycle shared
attach shared b
expect 'a second connection becomes --b' 0 "--a $id,host-id=a.* --b $id,host-id=b" inspect "$(id_of shared a)"

# A PCIe controller has no host identifier in sysfs.
for host in a b; do mount --bind /dev/null "/sys/class/nvme/$(controller_of shared $host)/hostid"; done
as_pcie() { (export LD_PRELOAD=/bin/libpcie-imitation.so && "$@"); }
feature_of() { echo "/run/hostid-$(controller_of shared "$1")"; }
a=$id,host-nqn=$(host_nqn_of a) b=$id,host-nqn=$(host_nqn_of b)
expect 'PCIe: --check needs a source for the host identifier' 2 /etc/nvme/hostid as_pcie check_node "$a"
mkdir /etc/nvme
host_id_of a >/etc/nvme/hostid
expect 'PCIe: --inspect shows the missing identifier' 0 'is not set.* 64 bits' as_pcie inspect "$a"
check 'PCIe: it does not set one' test ! -e "$(feature_of a)"
# B's identifier is set by hand.
printf '\273\273\273\273\0\0\100\0' >"$(feature_of b)"
delay_writes_at shared 8 800
expect 'PCIe: the device passes' 0 '^PASS: all 7.*until it restarts' \
  as_pcie drydock validate device --a "$a" --b "$b" --destroy-data
expect 'PCIe: each controller has its own identifier after the resets' 0 '^aaaaaaaa00004000bbbbbbbb00004000$' \
  sh -c "cat $(feature_of a) $(feature_of b) | xxd -p"
expect 'PCIe: no key is left' 0 'No host is registered' as_pcie inspect "$a"
