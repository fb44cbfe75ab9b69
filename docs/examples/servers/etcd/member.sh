#!/bin/bash
# Starts the member of etcd that $1 names. etcd reads further options from the variables ETCD_*.
# It uses --initial-cluster only at its first start.
# The intervals are longer than the defaults, because idle members otherwise use most of the simulation's CPU time.
exec etcd --name "$1" --data-dir /data --logger zap \
  --heartbeat-interval 500 --election-timeout 2500 --backend-batch-interval 500ms \
  --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$1:2379" \
  --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$1:2380" \
  --initial-cluster etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
