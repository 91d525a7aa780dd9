#!/bin/sh
# Runs a command as the official Redis image does. You can mount or copy your own script over this file.
case ${1:--} in -* | *.conf) set -- redis-server "$@" ;; esac

# Snapshots and rewritten configuration files hold data and passwords. A umask that somebody has chosen stays.
case $(umask) in 0022 | 022) umask 0077 ;; esac

arguments=" $* "

# is_for_redis reports whether the file or folder $1 has a name that Redis uses, or one that the arguments mention.
is_for_redis() {
	name=${1##*/}
	if [ -d "$1" ]; then
		set -- "$1"/*.aof.manifest
		[ "$name" = appendonlydir ] || [ "$name" = lost+found ] || [ -e "$1" ]
		return
	fi
	case $name in
	*.rdb | *.aof | *.acl | node*.conf* | redis*.conf* | sentinel*.conf* | redis*.log | sentinel*.log | redis*.pid | redis*.sock) return ;;
	.gitkeep | .keep | .gitignore) return ;;
	esac
	case $arguments in *[/\ ]"$name "*) return ;; esac
	return 1
}

# is_from_image reports whether nobody has mounted the path $1 or a folder above it. With -r, nothing may be mounted below it either.
# An anonymous volume, whose name has 64 digits, is only a copy of the image's folder.
is_from_image() {
	case $1 in *[[:space:]\\]*) return 1 ;; esac # mountinfo escapes these
	while read -r _ _ _ source mount _; do
		volume=${source##*/volumes/}
		case $volume in */_data) volume=${volume%/_data} ;; *) volume= ;; esac
		case ${#volume}:$volume in 64:*[!0-9a-f]*) ;; 64:*) continue ;; esac
		case $1/ in "$mount"/*) return 1 ;; esac
		case $2$mount in "-r$1"/*) return 1 ;; esac
	done </proc/self/mountinfo
}

# take_over gives the folder $1 to user redis, with the files that come from the image or are Redis's. A mounted folder keeps its owner
# if it holds other people's files: it may be a project or a home folder.
take_over() {
	for file in "$1"/* "$1"/.[!.]* "$1"/..?*; do
		if is_for_redis "$file" || is_from_image "$file" -r; then
			set -- "$@" "$file"
		elif ! is_from_image "$1" && owner=$(stat -c %U "$file" 2>/dev/null) && [ "$owner" != redis ]; then
			echo "# $1 keeps its owner, because $file is not a file of Redis. Mount a folder for Redis alone, or use --user" >&2
			return
		fi
	done
	# A file may be mounted read-only. The server warns if it cannot save.
	chown -h redis "$1" 2>/dev/null
	shift
	[ $# = 0 ] || chown -hR redis "$@" 2>/dev/null
}

# Only redis-server gives up root: compose files rely on redis-sentinel and scripts writing to files that belong to root.
if [ "$1" = redis-server ] && [ "$(id -u)" = 0 ]; then
	case $(pwd -P) in / | /data) ;; *) take_over "$(pwd -P)" ;; esac
	take_over /data
	as_redis="setpriv --reuid=redis --regid=redis --clear-groups"
	$as_redis true && exec $as_redis "$@"
	echo "# Cannot change to user redis. Run the container with --user redis, or leave it the capabilities SETUID and SETGID" >&2
	exit 1
fi
exec /redislab-node --run "$@"
