#!/bin/sh
# redislab up cluster --speed 20 -- ./failover.sh
set -eu

# order:1 is stored, and its replica has it.
printf 'SET order:1 tea\nWAIT 1 0\n' | redis-cli -c -u "$REDIS_URL"
redislab ctl acked order:1 tea

old=$(redislab ctl find master-of order:1)
redislab ctl kill "$old"
new=$(redislab ctl wait-failover)
test "$new" != "$old"

# Any HTTP client will do. This fails if an acknowledged write is gone.
curl --silent --show-error --fail-with-body --data check "$REDISLAB_URL"
