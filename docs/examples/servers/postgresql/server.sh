#!/bin/bash
# Starts PostgreSQL in the directory $PGDATA. The first start creates the database and the table "keys".
set -e
PATH=$(pg_config --bindir):$PATH
if [ ! -e "${PGDATA:?}/initialized" ]; then
  initdb --auth=trust
  echo "host all all all trust" >>"$PGDATA/pg_hba.conf"
  postgres --single -c exit_on_error=on postgres <<<"CREATE TABLE keys (key text PRIMARY KEY)"
  touch "$PGDATA/initialized"
  sync
fi
exec postgres -h 0.0.0.0 -k '' -c "synchronous_commit=${SYNCHRONOUS_COMMIT:-on}"
