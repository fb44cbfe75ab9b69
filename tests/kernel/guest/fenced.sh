# shellcheck shell=dash
# The functions of the jobs that follow docs/guide/fencing.md. Such a job defines `address_of NODE`.

# Prints the commands below a heading of the guide, and fails if there are none.
commands_of() {
  awk -v heading="## $1" '/^## / { here = $0 == heading } /^```/ { code = here && /sh$/; next } code' \
    /src/docs/guide/fencing.md | grep ''
}
# last_state_is STATE: reads a prober's log.
last_state_is() { awk -v wanted="$1" '$4 == "state" { last = $5 } END { exit last !~ wanted }'; }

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
