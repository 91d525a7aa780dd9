#!/bin/sh
# Runs a command as the official Redis image does. Options or a .conf file stand for redis-server. Before redis-server starts, root gives the
# working folder and /data to the user redis, and becomes that user. You can mount or copy your own script over this file.
exec /redislab-node --entrypoint "$@"
