//go:build unix

package proc

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"
	"time"

	"redislab/lab/backend"
	"redislab/lab/say"
)

// Start implements Machine. The log file gets the program's own log, and also what the program prints before it has read its
// configuration.
func (m localMachine) Start(_ context.Context, spec backend.LaunchSpec) (Program, error) {
	log, err := os.OpenFile(spec.LogFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, say.Errorf("opening its log: %w", "打开日志：%w", err)
	}
	defer log.Close()
	c := &child{cmd: exec.Command(m.program), ended: make(chan struct{})}
	c.cmd.Args = CommandLine(m.program, spec)
	c.cmd.Dir, c.cmd.Stdout, c.cmd.Stderr = spec.Dir, log, log
	c.cmd.SysProcAttr = processAttr()
	c.cmd.Env = os.Environ()
	for name, value := range Environment(spec) {
		c.cmd.Env = append(c.cmd.Env, name+"="+value)
	}
	if err := m.spawner.run(c.cmd.Start); err != nil {
		return nil, err
	}
	go func() {
		c.err = c.cmd.Wait()
		close(c.ended)
	}()
	return c, nil
}

// child is a child process.
type child struct {
	cmd   *exec.Cmd
	err   error // set before ended is closed
	ended chan struct{}
}

func (c *child) PID() int { return c.cmd.Process.Pid }

func (c *child) Ended() <-chan struct{} { return c.ended }

func (c *child) Err() error { return c.err }

func (c *child) Terminate() error { return c.signal(syscall.SIGTERM) }

func (c *child) Resume() error { return c.signal(syscall.SIGCONT) }

func (c *child) signal(s syscall.Signal) error {
	if err := c.cmd.Process.Signal(s); err != nil && !errors.Is(err, os.ErrProcessDone) {
		return say.Errorf("sending %s to process %d: %w", "向进程 %[2]d 发送 %[1]s：%[3]v", s, c.PID(), err)
	}
	return nil
}

// Kill implements Program. It also kills a child process that is saving: that would go on for a while, in a folder that may be about to
// be removed.
func (c *child) Kill() error {
	select {
	case <-c.ended:
	default:
		_ = syscall.Kill(-c.PID(), syscall.SIGKILL) // its group; the process itself is next
	}
	return c.signal(syscall.SIGKILL)
}

// pauseTimeout is how long a process may take to stop after SIGSTOP. A process that waits for the disk stops only after that.
const pauseTimeout = 10 * time.Second

// Pause implements Program.
func (c *child) Pause() error {
	if err := c.signal(syscall.SIGSTOP); err != nil {
		return err
	}
	deadline := time.NewTimer(pauseTimeout)
	defer deadline.Stop()
	for !isStopped(c.PID()) {
		select {
		case <-c.ended:
			return say.Errorf("process %d has ended", "进程 %d 已结束", c.PID())
		case <-deadline.C:
			err := say.Errorf("process %d has not stopped after SIGSTOP", "进程 %d 收到 SIGSTOP 后没有停下", c.PID())
			return errors.Join(err, c.signal(syscall.SIGCONT)) // otherwise it could still stop later, and nobody would know
		case <-time.After(time.Millisecond):
		}
	}
	return nil
}
