# shellcheck shell=dash disable=SC2154
# programs: tools/cli/drydock
# tools: groupadd install setpriv tune2fs useradd
# files: docs/guide/fencing.md tools/install/drydock-agent.service tools/install/drydock-prober@.service
# files: tests/kernel/guest
# limit: 600
#
# Sets up two nodes with the commands of docs/guide/fencing.md, and moves Drydock's broker between them.
# shellcheck source=/dev/null
. /src/tests/kernel/guest/local-nodes.sh

# stranger USER NAME SED_SCRIPT: starts a prober on node b with an edited file and /tmp/NAME.secret.
stranger() {
  sed "/prober_metrics/d; s|/etc/drydock/broker-a.secret|/tmp/$2.secret|; $3" /tmp/b/etc/drydock/node.json >"/tmp/$2.json"
  chown "$1" "/tmp/$2.secret"
  chmod 600 "/tmp/$2.secret"
  nsenter -t "$(pid_of b namespace)" -m /bin/setpriv --reuid "$1" --regid "$1" --clear-groups \
    drydock serve prober broker-a --conf "/tmp/$2.json" >"$OUT/b/$2.log" 2>&1 &
  stranger=$!
}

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
  guide $node "Optional: use Drydock's broker"
  # The checks need a broker that outlives its lease.
  sed -i 's/"watchdog": true/"watchdog": false/' /tmp/$node/etc/drydock/node.json
  # The default files are larger than this disk.
  printf '%s\n' mappedFileSizeCommitLog=4194304 mappedFileSizeConsumeQueue=60000 maxHashSlotNum=1000 \
    maxIndexNum=20000 >>/tmp/$node/etc/drydock/broker-a.conf
  guide $node 'Start each node'
done
await in_state a Master
check 'node 0 becomes the first master, and node 1 its shadow' await in_state b Shadow
for pid in "$(pid_of a "$prober")" "$(broker_of a)"; do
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
kill -STOP "$(pid_of a "$prober")" "$(pid_of a drydock-agent)" "$(broker_of a)"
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
kill -CONT "$(pid_of a drydock-agent)" "$(pid_of a "$prober")"
check 'the thawed node demotes itself' await in_state a Shadow
check 'its broker and its mount are gone' is_idle a

# The shadow's disk gets new device files. Its prober pauses, so that it cannot take over from a master
# that the following checks slow down.
kill -STOP "$(pid_of a "$prober")"
detach d1 a
attach d1 a

broker=$(broker_of b)
cat /proc/sys/kernel/random/uuid >/tmp/secret.secret
stranger 970 secret ''
check 'a wrong secret is refused' await logged b "$audit" 'refused: wrong secret'
kill -KILL $stranger
cp /tmp/b/etc/drydock/broker-a.secret /tmp/user.secret
stranger 65534 user 's/"node"/"user": "nobody", &/'
await logged b user.log 'stop-process agent-lost'
expect 'another user cannot open the socket' 1 '' logged b "$audit" 'user 65534'
on b chmod 666 /run/drydock/agent.sock
check 'on an open socket, that user is refused despite the right secret' await logged b "$audit" 'refused: user 65534'
kill -KILL $stranger
cp /tmp/b/etc/drydock/broker-a.secret /tmp/volume.secret
first='"disk": "serial:x", "target": "spec", "mount": "/x", "secret_file": "/x", "broker_conf": "/x"'
stranger 970 volume "s|\"broker-a\": {|\"first\": {$first, \"listen\": \"127.0.0.9:9009\"}, &|"
check 'a volume that is not on the list is refused' await logged b "$audit" 'refused: no such volume'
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
kill -CONT "$(pid_of a "$prober")"
check 'the reconnected shadow takes over from a killed broker' await in_state a Master
check 'it has every acknowledged message' has_everything a
check 'the node of the killed broker becomes the shadow' await in_state b Shadow

kill -STOP "$(pid_of a nameserver)"
check 'a master that reaches no name server gives up the disk' await logged a "$prober.log" 'only its peer reaches'
check 'its shadow takes over' await in_state b Master
check 'no acknowledged message is lost in that' has_everything b
await in_state a Shadow
kill -CONT "$(pid_of a nameserver)"
kill -KILL "$(broker_of b)"
await in_state a Master
await in_state b Shadow

# Both probers pause, because the restart of an agent may take longer than a window in a slow guest.
kill -STOP "$(pid_of a "$prober")" "$(pid_of b "$prober")"
kill -KILL "$(pid_of a drydock-agent)"
await is_gone "$(pid_of a drydock-agent)"
on a systemctl enable --now drydock-agent
await sh -c "[ \$(grep -c 'started on' $OUT/a/$audit) = 2 ]"
expect 'a restarted agent finds the running broker' 0 'broker_running.* 1$' metrics a 5560
guide a 'Stop a node'
kill -CONT "$(pid_of a "$prober")"
check 'a stopped prober ends cleanly' await logged a "$prober.log" 'stopped cleanly'
check 'the broker shuts down cleanly' logged a drydock-agent.log '^stopped cleanly'
check 'no broker and no mount are left' is_idle a

# While node b waits for its window, node a gets a disk that has partitions of somebody else.
kill -CONT "$(pid_of b "$prober")"
make_target d2 16
attach d2 a
partition d2 a
before=$(md5sum </run/targets/d2/image)
sed -i "s/$(nguid_of d1)/$(nguid_of d2)/" /tmp/a/etc/drydock/node.json
on a systemctl stop drydock-agent
await is_gone "$(pid_of a drydock-agent)"
on a systemctl enable --now drydock-agent "$prober"
check 'an unprepared disk is reported' await logged a "$audit" 'no partition 2 named drydock-lease'
check 'a step on it is refused' await logged a "$audit" 'unmount, incarnation 0: device_gone'
kill -KILL "$(pid_of a "$prober")"
check 'the other node takes over from a stopped one' await in_state b Master
check 'it has every acknowledged message too' has_everything b
check 'the unprepared disk is unchanged' \
  test "$(md5sum </run/targets/d2/image) $(stat -c %u "$(device_of d2 a)p2")" = "$before 0"

cut -c1-8 /tmp/?/etc/drydock/broker-a.secret >/tmp/secrets
expect 'no log contains a secret' 1 '' grep -rFf /tmp/secrets "$OUT"
