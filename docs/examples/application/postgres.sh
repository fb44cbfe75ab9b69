#!/bin/bash
# Starts PostgreSQL on the simulated disk, and creates its files at the first start.
set -e
bin=$(pg_config --bindir)
if [ ! -e /data/ready ]; then
  "$bin/initdb" --auth=trust /data
  echo "host all all all trust" >>/data/pg_hba.conf
  touch /data/ready
  sync
fi
exec "$bin/postgres" -D /data -h '*' -k '' -c "synchronous_commit=$SYNC"
