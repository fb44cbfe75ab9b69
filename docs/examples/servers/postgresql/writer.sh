#!/bin/bash
# Inserts about ten new keys a second into PostgreSQL on $PGHOST, and prints those that are committed.
# Each session has 20 transactions and a time limit, so that a dead connection cannot block the writer.
PATH=$(pg_config --bindir):$PATH
for ((session = 1; ; session++)); do
  statements=
  for number in {1..20}; do
    statements+="INSERT INTO keys VALUES ('key-$session-$number') RETURNING 'acknowledged ' || key;"
    statements+=$'SELECT pg_sleep(0.1) \\gset\n'
  done
  timeout --foreground 5 psql -qAt -v ON_ERROR_STOP=1 postgres <<<"$statements" || sleep 0.5
done
