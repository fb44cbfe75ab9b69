# shellcheck shell=dash
# programs: tools/cli/drydock
# tools: groupadd install setpriv useradd
# files: docs/reference/two-nodes.md tools/install/drydock-agent.service tools/install/drydock-prober@.service
# limit: 600
#
# Sets up two nodes with the commands of docs/reference/two-nodes.md, and moves the broker between them. Each node
# has its own connection to the disk, address and mount namespace.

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
  awk -v heading="## $2" '/^## / { here = $0 == heading } /^```/ { code = here && /sh$/; next } code' \
    /src/docs/reference/two-nodes.md >"/tmp/$1/commands"
  test -s "/tmp/$1/commands" &&
    on "$1" env NODE="$(echo "$1" | tr ab 01)" ADDRESS="$(address_of "$1")" DEVICE="$(device_of d1 "$1")" \
      DISK="$(id_of d1 "$1")" NAMESRV="$(name_server_of "$1")" sh -eu "/tmp/$1/commands"
}

# The guest has no systemd. This starts and stops a unit's command as the unit's user.
cat >/bin/systemctl <<'END'
#!/bin/sh -eu
if [ "$1" = stop ]; then exec kill "$(cat "$PIDS/$2.pid")"; fi
shift 2
for unit; do
  file=/src/tools/install/$(echo "$unit" | sed 's/@.*/@/').service
  user=$(sed -n 's/^User=//p' "$file")
  /bin/setpriv --reuid "${user:-root}" --regid "${user:-root}" --clear-groups --no-new-privs \
    $(sed -n "s/%i/${unit#*@}/; s/^ExecStart=//p" "$file") >>"$LOGS/$unit.log" 2>&1 &
  echo $! >"$PIDS/$unit.pid"
done
END
chmod +x /bin/systemctl

prober=drydock-prober@broker-a
audit=drydock/audit.log
trap 'tail -n 100 "$OUT"/?/drydock-*.log' EXIT
# await COMMAND...: polls less often than wait_for, which would take the guest's one CPU from the nodes.
await() { wait_for 90 or_pause "$@"; }
or_pause() { "$@" || ! usleep 200000; }
logged() { grep -Eqs -- "$3" "$OUT/$1/$2"; }
metrics() { wget -qO- "http://$(address_of "$1"):$2/metrics"; }
in_state() { awk -v wanted="$2" '$4 == "state" { last = $5 } END { exit last !~ wanted }' "$OUT/$1/$prober.log"; }
broker_of() { sed -n 's/.*started the broker as process //p' "$OUT/$1/$audit" | tail -n 1; }
is_gone() { ! grep -qs '^State:.[^Z]' "/proc/$1/status"; }
is_idle() { is_gone "$(broker_of "$1")" && ! on "$1" grep -q /srv/broker-a /proc/mounts; }
acked_at_least() { [ -e "/tmp/acked-$2" ] && [ "$(wc -l <"/tmp/acked-$2")" -ge "$1" ]; }
# send NODE FIRST_KEY COUNT: replaces the shell, so that a background job has the sender's process id.
send() {
  exec drydock send --to "$(address_of "$1"):10911" --topic orders --keys "$2" --count "$3" --in-flight 4 \
    --body-size 200B --timeout 60s --acked "/tmp/acked-$2"
}
send_all() { (send "$@"); }
consume() { drydock consume --broker "$(address_of "$1"):10911" --topic orders --timeout 60s >/tmp/consumed; }
# Takes files of acknowledgements. A message must be there with its key and its CommitLog offset.
none_missing() {
  awk 'FILENAME == "/tmp/consumed" { stored[$1, $4]; next } { ++acked } !(($1, $2) in stored) { ++missing }
    END { print acked " acknowledged, " missing + 0 " missing"; exit missing || !acked }' /tmp/consumed "$@"
}
has_everything() { consume "$1" && none_missing /tmp/acked-*; }
# stranger USER NAME SED_SCRIPT: starts a prober on node b with an edited file and /tmp/NAME.secret.
stranger() {
  sed "/prober_metrics/d; s|/etc/drydock/broker-a.secret|/tmp/$2.secret|; $3" /tmp/b/etc/drydock/node.json >"/tmp/$2.json"
  chown "$1" "/tmp/$2.secret"
  chmod 600 "/tmp/$2.secret"
  nsenter -t "$(pid_of b namespace)" -m /bin/setpriv --reuid "$1" --regid "$1" --clear-groups \
    drydock serve prober broker-a --conf "/tmp/$2.json" >"$OUT/b/$2.log" 2>&1 &
  stranger=$!
}

mkdir -p /var/log
make_target d1 128
for node in a b; do
  make_node $node
  drydock serve nameserver --listen "$(name_server_of $node)" >/dev/null 2>&1 &
  echo $! >/tmp/$node/nameserver.pid
  guide $node 'Create the user'
done
guide a 'Prepare the disk'
for node in a b; do
  guide $node 'Configure each node'
  # The default files are larger than this disk.
  printf '%s\n' mappedFileSizeCommitLog=4194304 mappedFileSizeConsumeQueue=60000 maxHashSlotNum=1000 \
    maxIndexNum=20000 >>/tmp/$node/etc/drydock/broker-a.conf
  guide $node 'Start each node'
done
await in_state a Master
check 'node 0 becomes the first master, and node 1 its shadow' await in_state b Shadow
for pid in "$(pid_of a $prober)" "$(broker_of a)"; do
  expect "the $(tr '\0' '\n' <"/proc/$pid/cmdline" | sed -n 3p) runs as the user, without capabilities" \
    0 '^Uid:(.970){4} Gid:(.970){4} Groups:[^0-9]* CapPrm:.0+ $' \
    sh -c "grep -E '^(Uid|Gid|Groups|CapPrm)' /proc/$pid/status | tr '\n' ' '"
done
expect 'the broker does not inherit the audit log' 1 '' sh -c "ls -l /proc/$(broker_of a)/fd | grep audit"
expect 'the user owns only the lease partition' 0 '^0 0 970$' \
  sh -c "stat -c %u $(device_of d1 a) $(device_of d1 a)p1 $(device_of d1 a)p2 | xargs"

# Node a freezes while it takes messages.
send a 1 1000000 >/dev/null &
sender=$!
await acked_at_least 100 1
dmesg -c >/dev/null
kill -STOP "$(pid_of a $prober)" "$(pid_of a drydock-agent)" "$(broker_of a)"
kill $sender
check 'the shadow takes over from a frozen master' await in_state b Master
check 'the new master has every acknowledged message' has_everything b
expect 'the first master has stored its epoch with its topics' 0 '"stateVersion": ?[1-9]' \
  on b grep -o '"stateVersion": *[0-9]*' /srv/broker-a/store/config/topics.json
epoch_of() { tr '\0' '\n' <"/proc/$(broker_of "$1")/cmdline" | sed -n 's/^--epoch=//p'; }
check 'the new master has a higher epoch' test "$(epoch_of b)" -gt "$(epoch_of a)"
echo '0 0 0' >/tmp/invented
expect 'control: a message that was never stored counts as missing' 1 ' 1 missing' none_missing /tmp/invented
check 'the new master takes messages' send_all b 2000000 20

kill -CONT "$(broker_of a)"
expect 'the thawed broker acknowledges nothing' 1 ': 0 acked' send_all a 3000000 4
# The block layer's message is rate-limited. ext4 logs the same status, BLK_STS_RESV_CONFLICT, as error 6.
disk=$(controller_of d1 a)n1
expect 'the disk has rejected a write of its file system' 0 \
  "reservation conflict.*$disk.*WRITE|${disk}p1.*I/O error 6 writing" dmesg
# That write may be a journal commit from before the thaw. A reservation conflict is EBADE.
expect 'the disk still rejects writes after the thaw' 1 'Invalid exchange' \
  dd if="/dev/$disk" of="/dev/$disk" bs=4k count=1 iflag=direct oflag=direct
wait $sender || true
kill -CONT "$(pid_of a drydock-agent)" "$(pid_of a $prober)"
check 'the thawed node demotes itself' await in_state a Shadow
check 'its broker and its mount are gone' is_idle a

# The shadow's disk gets new device files. Its prober pauses, so that it cannot take over from a master
# that the following checks slow down.
kill -STOP "$(pid_of a $prober)"
detach d1 a
attach d1 a

broker=$(broker_of b)
cat /proc/sys/kernel/random/uuid >/tmp/secret.secret
stranger 970 secret ''
check 'a wrong secret is refused' await logged b $audit 'refused: wrong secret'
kill -KILL $stranger
cp /tmp/b/etc/drydock/broker-a.secret /tmp/user.secret
stranger 65534 user 's/"node"/"user": "nobody", &/'
await logged b user.log 'stop-process agent-lost'
expect 'another user cannot open the socket' 1 '' logged b $audit 'user 65534'
on b chmod 666 /run/drydock/agent.sock
check 'on an open socket, that user is refused despite the right secret' await logged b $audit 'refused: user 65534'
kill -KILL $stranger
cp /tmp/b/etc/drydock/broker-a.secret /tmp/volume.secret
first='"disk": "serial:x", "target": "spec", "mount": "/x", "secret_file": "/x", "broker_conf": "/x"'
stranger 970 volume "s|\"broker-a\": {|\"first\": {$first, \"listen\": \"127.0.0.9:9009\"}, &|"
check 'a volume that is not on the list is refused' await logged b $audit 'refused: no such volume'
kill -KILL $stranger
expect 'a second agent is refused' 2 'another agent' on b drydock serve agent
expect 'a second prober is refused' 2 'is running' on b su -s /bin/sh drydock -c 'drydock serve prober broker-a'
expect 'the prober does not run as root' 2 'run the prober as that user' on b drydock serve prober broker-a
expect 'the agent needs root' 2 'run it as root' on b su -s /bin/sh drydock -c 'drydock serve agent'
install -m 666 /tmp/b/etc/drydock/node.json /tmp/open.json
expect 'the agent refuses a file that others can change' 2 'go-w' on b drydock serve agent --conf /tmp/open.json
install -d -o 970 /tmp/owned
sed 's|/srv/broker-a|/tmp/owned/mount|' /tmp/b/etc/drydock/node.json >/tmp/redirected.json
expect 'the agent refuses a mount point that the user can replace' 2 '/tmp/owned: .*go-w' \
  on b drydock serve agent --conf /tmp/redirected.json
check 'the broker has run through all of that' test "$(broker_of b)" = "$broker" -a -e "/proc/$broker"
expect 'the metrics show the master' 0 'prober_state.*"Master"} 1$' metrics b 5561
expect 'the metrics count the refusals' 0 'requests_total.*"refused"} [1-9]' metrics b 5560

kill -KILL "$broker"
kill -CONT "$(pid_of a $prober)"
check 'the reconnected shadow takes over from a killed broker' await in_state a Master
check 'it has every acknowledged message' has_everything a
check 'the node of the killed broker becomes the shadow' await in_state b Shadow

kill -STOP "$(pid_of a nameserver)"
check 'a master that reaches no name server gives up the disk' await logged a $prober.log 'only its peer reaches'
check 'its shadow takes over' await in_state b Master
check 'no acknowledged message is lost in that' has_everything b
await in_state a Shadow
kill -CONT "$(pid_of a nameserver)"
kill -KILL "$(broker_of b)"
await in_state a Master
await in_state b Shadow

# Both probers pause, because the restart of an agent may take longer than a window in a slow guest.
kill -STOP "$(pid_of a $prober)" "$(pid_of b $prober)"
kill -KILL "$(pid_of a drydock-agent)"
await is_gone "$(pid_of a drydock-agent)"
on a systemctl enable --now drydock-agent
await sh -c "[ \$(grep -c 'started on' $OUT/a/$audit) = 2 ]"
expect 'a restarted agent finds the running broker' 0 'broker_running.* 1$' metrics a 5560
guide a 'Stop a node'
kill -CONT "$(pid_of a $prober)"
check 'a stopped prober ends cleanly' await logged a $prober.log 'stopped cleanly'
check 'the broker shuts down cleanly, unless that takes longer than a window' \
  grep -E '^stopped cleanly|stop-service:? time' "$OUT/a/drydock-agent.log" "$OUT/a/$prober.log"
check 'no broker and no mount are left' is_idle a

# While node b waits for its window, node a gets a disk that has partitions of somebody else.
kill -CONT "$(pid_of b $prober)"
make_target d2 16
attach d2 a
partition d2 a
before=$(md5sum </run/targets/d2/image)
sed -i "s/$(nguid_of d1)/$(nguid_of d2)/" /tmp/a/etc/drydock/node.json
on a systemctl stop drydock-agent
await is_gone "$(pid_of a drydock-agent)"
guide a 'Start each node'
check 'an unprepared disk is reported' await logged a $audit 'no partition 2 named drydock-lease'
check 'a step on it is refused' await logged a $audit 'unmount, incarnation 0: device_gone'
kill -KILL "$(pid_of a $prober)"
check 'the other node takes over from a stopped one' await in_state b Master
check 'it has every acknowledged message too' has_everything b
check 'the unprepared disk is unchanged' \
  test "$(md5sum </run/targets/d2/image) $(stat -c %u "$(device_of d2 a)p2")" = "$before 0"

cut -c1-8 /tmp/?/etc/drydock/broker-a.secret >/tmp/secrets
expect 'no log contains a secret' 1 '' grep -rFf /tmp/secrets "$OUT"
