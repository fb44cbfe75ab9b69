# shellcheck shell=dash
# The functions of a job that has both nodes on one kernel. Each node has its own connection to the disk d1, address
# and mount namespace.
# shellcheck source=/dev/null
. /src/tests/kernel/guest/fenced.sh
cp /src/tests/kernel/guest/systemctl.sh /bin/systemctl
mkdir -p /var/log

address_of() { if [ "$1" = a ]; then echo 127.0.0.2; else echo 127.0.0.3; fi; }
# Each node has its own name server. Pausing that one cuts the node off.
name_server_of() { echo "$(address_of "$1")0:9876"; }
pid_of() { cat "/tmp/$1/$2.pid"; }
# on NODE COMMAND...
on() {
  local node="$1"
  shift
  nsenter -t "$(pid_of "$node" namespace)" -m env LOGS="$OUT/$node" PIDS="/tmp/$node" "$@"
}

make_node() {
  mkdir "/tmp/$1" "$OUT/$1"
  attach d1 "$1"
  cp -a /etc "/tmp/$1/etc"
  unshare -m sh -c "mount --bind /tmp/$1/etc /etc && mount -t tmpfs -o mode=755 none /run &&
    mount --bind $OUT/$1 /var/log && echo \$\$ >/tmp/$1/namespace.pid && exec sleep 9999" &
  wait_for 60 test -s "/tmp/$1/namespace.pid"
}

# guide NODE HEADING: runs the commands below that heading.
guide() {
  commands_of "$2" >"/tmp/$1/commands" &&
    on "$1" env NODE="$(echo "$1" | tr ab 01)" ADDRESS="$(address_of "$1")" DEVICE="$(device_of d1 "$1")" \
      DISK="$(id_of d1 "$1")" JAVA_HOME=/ NAMESRV="$(name_server_of "$1")" sh -eu "/tmp/$1/commands"
}

prober=drydock-prober@broker-a
audit=drydock/audit.log
trap 'tail -n 100 "$OUT"/?/drydock-*.log' EXIT
# await COMMAND...: polls less often than wait_for, which would take the guest's one CPU from the nodes.
await() { wait_for 90 or_pause "$@"; }
or_pause() { "$@" || ! usleep 200000; }
logged() { grep -Eqs -- "$3" "$OUT/$1/$2"; }
metrics() { wget -qO- "http://$(address_of "$1"):$2/metrics"; }
in_state() { last_state_is "$2" <"$OUT/$1/$prober.log"; }
keeper_of() { sed -n 's/.*its keeper is process //p' "$OUT/$1/$audit" | tail -n 1; }
broker_of() { xargs <"/proc/$(keeper_of "$1")/task/$(keeper_of "$1")/children"; }
is_gone() { ! grep -qs '^State:.[^Z]' "/proc/$1/status"; }
is_idle() { is_gone "$(keeper_of "$1")" && ! on "$1" grep -q /srv/broker-a /proc/mounts; }
