# shellcheck shell=dash
# programs: tools/cli/drydock
# tools: groupadd install setpriv tune2fs useradd
# files: docs/guide/fencing.md tools/install/drydock-agent.service tools/install/drydock-prober@.service
# files: tests/kernel/guest
# rocketmq: /opt/rocketmq
# nodes: a b
# memory: 1536
# limit: 3500
#
# Runs real RocketMQ on two guests with the commands of docs/guide/fencing.md, and moves it under load.
# shellcheck source=/dev/null
. /network.sh
# shellcheck source=/dev/null
. /src/tests/kernel/guest/fenced.sh

address_of() { echo "10.77.$(echo "$1" | tr ab 12).2"; }
# guide NODE HEADING
guide() {
  commands_of "$2" >/tmp/commands
  # shellcheck disable=SC2029
  ssh "node-$1" "cat >/tmp/commands && env NODE=$(echo "$1" | tr ab 01) ADDRESS=$(address_of "$1") DEVICE=/dev/nvme0n1 \
    DISK=nguid:$(nguid_of d1) JAVA_HOME=/ NAMESRV=10.77.1.1:9876 LOGS=/tmp PIDS=/tmp sh -eu /tmp/commands" </tmp/commands
}
log_of() { cat "$OUT/$1.log"; }
await() { wait_for 700 or_pause "$@"; }
or_pause() { "$@" || ! sleep 2; }
in_state() { log_of "$1" | last_state_is "$2"; }
logged() { log_of "$1" | grep -q "$2"; }
is_idle() { ssh "node-$1" '! pidof java && ! grep /srv/broker-a /proc/mounts'; }
# This guest drops what the node sends to the disk.
hang_path() {
  echo "table ip cut { chain input { type filter hook input priority 0; ip saddr $(address_of "$1") tcp dport 4420 drop; }; }" |
    nft -f -
}
# signal NODE SIGNAL ROLES: the roles are a regular expression for the word after `drydock serve`.
signal() {
  # shellcheck disable=SC2029
  ssh "node-$1" "kill -$2 \$(ps -o pid,args | awk '\$3 == \"serve\" && \$4 ~ /$3/ { print \$1 }')"
}
has_claimed() { log_of "$1" | awk '$4 == "step" { last = $5 } END { exit last !~ /start|ready|unmark|renew/ }'; }
# load NODE FIRST_KEY: sends in the background until `stop_load`.
load() {
  send "$1" "$2" 1000000 >/dev/null 2>&1 &
  sender=$!
  await acked_at_least 100 "$2"
}
stop_load() { if kill "$sender"; then wait "$sender" || true; fi; }

start_network
drydock serve nameserver --listen 10.77.1.1:9876 >/dev/null 2>&1 &
guide a 'Prepare the disk'
for node in a b; do
  guide $node 'Create the user'
  ssh node-$node 'mkdir -m 1777 /dev/shm; hostname localhost
    echo 127.0.0.1 localhost >>/etc/hosts; cp /src/tests/kernel/guest/systemctl.sh /bin/systemctl'
  guide $node 'Configure each node'
  # The emulated machines are slow and small.
  ssh node-$node sh -eu <<'END'
printf '%s\n' mappedFileSizeCommitLog=16777216 mappedFileSizeConsumeQueue=600000 maxHashSlotNum=1000 maxIndexNum=20000 \
  timerWheelEnable=false brokerFastFailureEnable=false >>/etc/drydock/broker-a.conf
sed -i 's/"1 s", "misses": 5/"8 s", "misses": 5/; s/"5 min"/"10 min"/
  s/JAVA_OPT_EXT=/&-Xms256m -Xmx256m -XX:TieredStopAtLevel=1 -Xverify:none /' /etc/drydock/node.json
END
  guide $node 'Start each node'
  ssh -n node-$node 'tail -qn +1 -F /tmp/drydock-agent.log /tmp/drydock-prober@broker-a.log' | tee "$OUT/$node.log" &
done
await in_state a Master
# shellcheck disable=SC2016
expect 'RocketMQ runs as the user' 0 '^Uid:(.970){4}' ssh node-a 'grep Uid /proc/$(pidof java)/status'

# The first send creates the topic and loads many classes, so it can time out.
await drydock send --to "$(address_of a):10911" --topic orders --timeout 60s
ssh node-a sync

load a 1000000
hang_path a
await has_claimed b
check 'the watchdog has killed a master whose disk hangs' logged a 'the watchdog has killed'
nft delete table ip cut # The hung writes now fail with a reservation conflict.
await in_state a Shadow
stop_load
check 'the old master has no JVM and no mount' is_idle a
await in_state b Master
check 'after the hang, the shadow has every acknowledged message' has_everything b

load b 2000000
signal b STOP 'prober|agent'
await has_claimed a
stop_load
signal b CONT 'prober|agent'
await in_state a Master
check 'after a frozen prober, the shadow has every acknowledged message' has_everything a

load a 3000000
signal a STOP 'prober|agent|keeper'
await has_claimed b
stop_load
signal a CONT 'prober|agent|keeper'
mv /tmp/acked-3000000 /tmp/unguarded
await in_state b Master
consume b
expect 'control: with a frozen watchdog, acknowledged messages are lost' 1 ' [1-9][0-9]* missing' none_missing /tmp/unguarded

load b 4000000
nc node-b 99 </dev/null &
await has_claimed a
stop_load
await in_state a Master
check 'after a power loss, the shadow has every acknowledged message' has_everything a

guide a 'Stop a node'
await logged a 'stopped cleanly'
check 'a stopped prober leaves no JVM and no mount' is_idle a
check 'RocketMQ has shut down cleanly, which removes its abort file' \
  ssh node-a 'mount -t ext4 -r /dev/nvme0n1p1 /srv/broker-a && cd /srv/broker-a/store && test ! -e abort'
