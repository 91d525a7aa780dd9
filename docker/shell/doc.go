// Package shell is /bin/sh in the images. Compose files for the official Redis image need one for health checks and for commands like this:
//
//	sh -c 'echo "sentinel monitor mymaster $(getent hosts redis | cut -d" " -f1) 6379 2" > /etc/sentinel.conf && redis-sentinel /etc/sentinel.conf'
//
// The language is that of mvdan.cc/sh, which is most of Bash. The utilities are in package tools. It runs on Linux only.
//
// A signal reaches the server, so that docker stop saves the data. In a plain script, exec and the last command replace the shell.
// Otherwise the shell passes the signal on to all its commands, waits for them, and ends. So trap accepts only EXIT and ERR.
//
// Background jobs are not processes of their own: wait accepts $!, but kill does not, and a job starts no more commands once the shell has ended.
package shell
