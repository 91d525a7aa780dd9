#!/bin/sh
# Runs a command as the official Redis image does. You can mount or copy your own script over this file.
case ${1:--} in -* | *.conf) set -- redis-server "$@" ;; esac

# Only redis-server gives up root: compose files rely on redis-sentinel and scripts writing to files that belong to root.
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
	for folder in "$(pwd -P)" /data; do
		# A file may be mounted read-only. The server warns if it cannot save.
		[ "$folder" = / ] || chown -hR redis "$folder" 2>/dev/null
	done
	as_redis="setpriv --reuid=redis --regid=redis --clear-groups"
	$as_redis true && exec $as_redis "$@"
	echo "# Cannot change to user redis. Run the container with --user redis, or leave it the capabilities SETUID and SETGID" >&2
	exit 1
fi
exec /redislab-node --run "$@"
