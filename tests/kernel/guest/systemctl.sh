#!/bin/sh -eu
# The guest has no systemd. This starts and stops a unit's command as the unit's user.
if [ "$1" = stop ]; then exec kill "$(cat "$PIDS/$2.pid")"; fi
shift 2
for unit; do
  file=/src/tools/install/$(echo "$unit" | sed 's/@.*/@/').service
  user=$(sed -n 's/^User=//p' "$file")
  # shellcheck disable=SC2046
  /bin/setpriv --reuid "${user:-root}" --regid "${user:-root}" --clear-groups --no-new-privs \
    $(sed -n "s/%i/${unit#*@}/; s/^ExecStart=//p" "$file") >>"$LOGS/$unit.log" 2>&1 &
  echo $! >"$PIDS/$unit.pid"
done
