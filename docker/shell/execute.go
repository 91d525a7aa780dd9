//go:build linux

package shell

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/interp"

	"redislab/docker/shell/tools"
)

// execute runs a program.
func (s *shell) execute(ctx context.Context, args []string) error {
	h := interp.HandlerCtx(ctx)
	path, err := interp.LookPathDir(h.Dir, h.Env, args[0])
	if err != nil && !strings.Contains(args[0], "/") {
		fmt.Fprintf(h.Stderr, "%s: %s: not found. This image has only a few utilities: ls /bin lists them\n", s.name, args[0])
		return interp.ExitStatus(127)
	}
	status := 0
	if err == nil {
		status, err = s.start(h, path, args)
	}
	if errors.Is(err, syscall.ENOEXEC) { // a script without #!
		status, err = s.start(h, "/proc/self/exe", append([]string{s.name, path}, args[1:]...))
	}
	if err != nil {
		fmt.Fprintf(h.Stderr, "%s: %s: %v\n", s.name, args[0], err)
		if status = 126; errors.Is(err, os.ErrNotExist) {
			status = 127
		}
	}
	if status == 0 {
		return nil
	}
	return interp.ExitStatus(status)
}

// start runs a program in place of the shell if it can, and as a child otherwise.
func (s *shell) start(h interp.HandlerContext, path string, args []string) (status int, err error) {
	redirected := h.Stdin != os.Stdin || h.Stdout != os.Stdout || h.Stderr != os.Stderr
	if redirected || s.stays.Load() || !slices.Contains(s.final, h.Pos) {
		return s.children.run(&exec.Cmd{Path: path, Args: args, Env: exported(h.Env), Dir: h.Dir, Stdin: h.Stdin, Stdout: h.Stdout, Stderr: h.Stderr})
	}
	if err := os.Chdir(h.Dir); err != nil {
		return 0, err
	}
	return 0, s.children.replace(path, args, exported(h.Env))
}

// exported returns the environment of a program.
func exported(variables expand.Environ) []string {
	latest := maps.Collect(variables.Each) // a name comes once for each scope, the innermost last
	environment := []string{}
	for _, name := range slices.Sorted(maps.Keys(latest)) {
		if v := latest[name]; v.IsSet() && v.Exported && v.Kind == expand.String {
			environment = append(environment, name+"="+v.String())
		}
	}
	return environment
}

// children are the programs that the shell has started and that still run.
type children struct {
	mu      sync.Mutex // stop never unlocks it, so nothing starts afterwards
	running []*child
}

type child struct {
	process *os.Process
	ended   chan struct{}
	status  int // valid once ended is closed
}

// run runs a program to its end and returns its exit status. It does not return once the shell is stopping.
func (c *children) run(cmd *exec.Cmd) (int, error) {
	c.mu.Lock()
	if err := cmd.Start(); err != nil {
		c.mu.Unlock()
		return 0, err
	}
	started := &child{process: cmd.Process, ended: make(chan struct{})}
	c.running = append(c.running, started)
	c.mu.Unlock()

	_ = cmd.Wait() // the state says how it ended
	started.status = tools.ExitStatus(cmd.ProcessState)
	close(started.ended)

	c.mu.Lock()
	defer c.mu.Unlock()
	c.running = slices.DeleteFunc(c.running, func(other *child) bool { return other == started })
	return started.status, nil
}

// replace replaces the shell with a program, unless the shell is stopping.
func (c *children) replace(path string, args, environment []string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return syscall.Exec(path, args, environment)
}

// stop ends all programs and waits for them. It returns the first exit status that tells of a failure other than this signal.
//
// It sends SIGTERM whatever the shell has received. A terminal sends SIGINT to the server too, and a second one would make the server
// exit without saving.
func (c *children) stop(received syscall.Signal) int {
	c.mu.Lock()
	if len(c.running) == 0 {
		return 128 + int(received)
	}
	for _, child := range c.running {
		_ = child.process.Signal(syscall.SIGTERM) // it may have ended just now
	}
	status := 0
	for _, child := range c.running {
		if <-child.ended; status == 0 && child.status != 128+int(syscall.SIGTERM) {
			status = child.status
		}
	}
	return status
}
