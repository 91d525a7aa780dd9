package proc

import (
	"context"
	"path/filepath"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/view"
)

// Machine is where the programs of a backend run: this computer, or containers on it.
type Machine interface {
	// Start runs a node's program with the node's configuration file. What the program prints goes to the log file.
	Start(ctx context.Context, spec backend.LaunchSpec) (Program, error)
	// Way returns the way to the addresses on which the programs listen; nil when this process can dial them itself.
	Way() netfault.Way
	Close() error
}

// Program is a node's program during one life of the node.
type Program interface {
	PID() int
	Kill() error      // like SIGKILL, for the program and everything that it has started
	Terminate() error // like SIGTERM
	Pause() error     // like SIGSTOP; returns when the program has stopped
	Resume() error
	Ended() <-chan struct{}
	Err() error // after Ended: nil for exit status 0
}

// freezable is a Program that others can freeze, even while it starts.
type freezable interface {
	IsFrozen(ctx context.Context) bool
}

// sentinelProgramName returns the name under which a server runs as a sentinel without being told to: redis-sentinel is a link to redis-server.
// Valkey knows both names.
func sentinelProgramName(program string) string {
	if filepath.Base(program) == "valkey-server" {
		return "valkey-sentinel"
	}
	return "redis-sentinel"
}

// CommandLine returns the name under which a node's program is started, followed by its arguments.
func CommandLine(program string, spec backend.LaunchSpec) []string {
	args := append([]string{program, spec.ConfigFile}, spec.Options...)
	switch {
	case spec.Role == view.SentinelRole && spec.ByName:
		args[0] = sentinelProgramName(program)
	case spec.Role == view.SentinelRole:
		args = append(args, "--sentinel")
	}
	return args
}
