package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"redislab/node/engine/config"
)

// daemonEnv distinguishes the second start, in the background, from the first.
const daemonEnv = "REDISLAB_NODE_DAEMON"

// daemonize starts the server again in a session of its own, and returns. Go programs cannot fork, but the outcome is the same: the parent
// ends at once, and the child has no terminal.
func daemonize(set *config.Set, args []string, stdin []byte) error {
	exe, err := os.Executable()
	if err != nil {
		return fmt.Errorf("daemonize: %w", err)
	}
	cmd := exec.Command(exe, args...) // its standard files are the null device
	cmd.Args[0] = filepath.Base(os.Args[0])
	cmd.Env = append(os.Environ(), daemonEnv+"=1")
	if len(stdin) > 0 {
		cmd.Stdin = strings.NewReader(string(stdin))
	}
	cmd.SysProcAttr = newSessionAttr()
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("daemonize: %w", err)
	}
	if len(stdin) > 0 {
		return nil
	}
	return cmd.Process.Release()
}
