package dialog

import "strings"

// IsText reports whether the reply to a command is text for people, which redis-cli prints without formatting.
func IsText(args []string) bool {
	name := strings.ToLower(args[0])
	if name == "info" || name == "lolwut" {
		return true
	}
	if len(args) < 2 {
		return false
	}
	switch name + " " + strings.ToLower(args[1]) {
	case "debug htstats", "debug htstats-key", "debug client-eviction", "memory malloc-stats", "memory doctor", "client list", "client info":
		return true
	case "cluster nodes", "cluster info", "latency doctor":
		return len(args) == 2
	case "latency graph":
		return len(args) == 3
	}
	return false
}

// Subscribes reports whether a command subscribes to channels.
func Subscribes(command string) bool {
	switch strings.ToLower(command) {
	case "subscribe", "psubscribe", "ssubscribe":
		return true
	}
	return false
}

// Streams reports whether replies keep arriving after a command has succeeded.
func Streams(command string) bool {
	return Subscribes(command) || strings.EqualFold(command, "monitor")
}
