# shellcheck shell=dash
# The functions that a job can call. A TARGET is a name for one namespace of the kernel's NVMe target. A
# HOST is one of the letters a to f, and stands for a host identifier.

nvmet=/sys/kernel/config/nvmet

# check FACT COMMAND...: passes if the command succeeds. The job continues in either case.
check() {
  local fact="$1"
  shift
  expect "$fact" 0 '' "$@"
}

# expect FACT STATUS REGEX COMMAND...: passes if the command has this exit status and its output matches.
expect() {
  local fact="$1" wanted="$2" pattern="$3" status=0 log
  shift 3
  log=$(mktemp)
  "$@" >"$log" 2>&1 || status=$?
  cat "$log"
  if [ "$status" = "$wanted" ] && { [ -z "$pattern" ] || grep -Eq -- "$pattern" "$log"; }; then
    echo "ok $fact" >>"$RESULTS"
  else
    touch /run/check-failed
    {
      echo "not ok $fact"
      echo "# $1 ended with status $status; expected status $wanted${pattern:+ and the output $pattern}"
      tail -n 20 "$log" | awk '{ print "# " $0 }'
    } >>"$RESULTS"
  fi
}

# gtest PROGRAM ARGUMENT...: reports each case of a GoogleTest program as a check.
gtest() {
  local cases
  cases=$(mktemp)
  # shellcheck disable=SC2016
  expect "$1 passes" 0 'PASSED.* [1-9][0-9]* test' sh -c 'set -o pipefail; "$@" --gtest_color=no | tee "$0"' "$cases" "$@"
  awk '/^\[ +OK \]/ { print "ok " $4 } /^\[ +(FAILED|SKIPPED) +\].* ms\)$/ { print "not ok " $4 }' "$cases" >>"$RESULTS"
}

# wait_for SECONDS COMMAND...: repeats the command until it succeeds.
wait_for() {
  local end=$(($(date +%s) + $1))
  shift
  until "$@"; do
    if [ "$(date +%s)" -gt "$end" ]; then
      echo "gave up waiting for: $*" >&2
      return 1
    fi
    usleep 50000
  done
}

host_id_of() { echo "$1$1$1$1$1$1$1$1-0000-4000-8000-00000000000$1"; }
host_nqn_of() { echo "nqn.2014-08.org.nvmexpress:uuid:$(host_id_of "$1")"; }
nqn_of() { echo "nqn.2026-01.test.drydock:$1"; }
nguid_of() { echo "$1" | md5sum | cut -c1-32; }
# These take TARGET HOST.
id_of() { echo "nguid:$(nguid_of "$1"),host-id=$(host_id_of "$2")"; }
controller_of() { cat "/run/targets/$1/host-$2"; }
device_of() { echo "/dev/$(controller_of "$1" "$2")n1"; }

# make_target TARGET [MIB [BLOCK_BYTES]]: its serial number is TARGET, and /dev/mapper/TARGET stores it.
make_target() { create_target 1 "$@"; }
# make_plain_target TARGET [MIB [BLOCK_BYTES]]: makes a target without reservations.
make_plain_target() { create_target 0 "$@"; }

create_target() {
  local reservations="$1" state="/run/targets/$2" sectors=$((${3:-64} * 2048)) loop subsystem
  subsystem=$nvmet/subsystems/$(nqn_of "$2")
  mkdir -p "$state"
  truncate -s $((sectors * 512)) "$state/image"
  # The full path selects util-linux, because the shell prefers the applets of busybox.
  loop=$(/bin/losetup --find --show --sector-size "${4:-512}" "$state/image")
  echo "$sectors $loop" >"$state/backing"
  dmsetup create "$2" --table "0 $sectors linear $loop 0"
  mkdir "$subsystem" "$subsystem/namespaces/1"
  echo 1 >"$subsystem/attr_allow_any_host"
  echo "$2" >"$subsystem/attr_serial"
  echo "/dev/mapper/$2" >"$subsystem/namespaces/1/device_path"
  nguid_of "$2" >"$subsystem/namespaces/1/device_nguid"
  echo "$reservations" >"$subsystem/namespaces/1/resv_enable"
  echo 1 >"$subsystem/namespaces/1/enable"
  if [ ! -d $nvmet/ports/1 ]; then
    mkdir $nvmet/ports/1
    echo loop >$nvmet/ports/1/addr_trtype
  fi
  ln -s "$subsystem" $nvmet/ports/1/subsystems/
}

# connect TARGET HOST: adds a controller, and prints its name. The kernel answers "instance=N,cntlid=M".
connect() {
  local answer
  {
    echo "transport=loop,nqn=$(nqn_of "$1"),hostnqn=$(host_nqn_of "$2"),hostid=$(host_id_of "$2"),duplicate_connect" >&3
    read -r answer <&3
  } 3<>/dev/nvme-fabrics
  answer=${answer%%,*}
  echo "nvme${answer#instance=}"
}

# attach TARGET HOST: connects, and waits until the block device and its partitions exist.
attach() {
  local controller
  controller=$(connect "$1" "$2")
  echo "$controller" >"/run/targets/$1/host-$2"
  wait_for 60 test -e "/sys/block/${controller}n1/nsid"
  # The first open scans the partition table, or waits for that scan.
  wait_for 60 blockdev --getsz "/dev/${controller}n1" >/dev/null 2>&1
}

# detach TARGET HOST
detach() {
  echo 1 >"/sys/class/nvme/$(controller_of "$1" "$2")/delete_controller"
  rm "/run/targets/$1/host-$2"
}

hosts_of() {
  local file
  for file in "/run/targets/$1"/host-?; do
    if [ -e "$file" ]; then echo "${file##*-}"; fi
  done
}

# partition TARGET HOST [MIB]: makes partition 1 with ext4, and after it partition 2 of this size.
partition() {
  local device host
  device=$(device_of "$1" "$2")
  printf 'label: gpt\n,%sM\n,%sM\n' $(($(blockdev --getsize64 "$device") / 1048576 - 2 - ${3:-1})) "${3:-1}" |
    sfdisk --quiet --no-reread --no-tell-kernel "$device"
  for host in $(hosts_of "$1"); do blockdev --rereadpt "$(device_of "$1" "$host")"; done
  mkfs.ext4 -q -b 4096 "${device}p1"
}

# power_cycle TARGET: the target keeps its data and loses its reservations. Its hosts connect again.
power_cycle() {
  local enable hosts host
  enable=$nvmet/subsystems/$(nqn_of "$1")/namespaces/1/enable
  hosts=$(hosts_of "$1")
  for host in $hosts; do detach "$1" "$host"; done
  echo 0 >"$enable"
  echo 1 >"$enable"
  for host in $hosts; do attach "$1" "$host"; done
}

# These take TARGET, and act on the commands of all of its hosts.
hang() { dmsetup suspend --nolockfs --noflush "$1"; }
resume() { dmsetup resume --nolockfs --noflush "$1"; }
fail_io() {
  local sectors loop
  read -r sectors loop <"/run/targets/$1/backing"
  dmsetup load "$1" --table "0 $sectors error"
  resume "$1"
}
# delay_writes TARGET MILLISECONDS: with 0, it also ends fail_io.
delay_writes() {
  local sectors loop
  read -r sectors loop <"/run/targets/$1/backing"
  dmsetup load "$1" --table "0 $sectors delay $loop 0 0 $loop 0 $2"
  resume "$1"
}
# delay_writes_at TARGET MIB MILLISECONDS: delays only the writes to the MiB at this offset, and no flush.
delay_writes_at() {
  local sectors loop start=$(($2 * 2048)) end=$(($2 * 2048 + 2048))
  read -r sectors loop <"/run/targets/$1/backing"
  printf '%s\n' "0 $start linear $loop 0" "$start 2048 delay $loop $start 0 $loop $start $3 $loop $start 0" \
    "$end $((sectors - end)) linear $loop $end" | dmsetup load "$1"
  resume "$1"
}
