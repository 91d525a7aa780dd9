package docker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"

	"redislab/lab/backend"

	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"
)

// nodeRun is a node's container from one start to the end of its server.
type nodeRun struct {
	engine      client.APIClient
	containerID string
	pid         int
	startedAt   string      // as the engine says it
	hasSigstop  atomic.Bool // from the lab; the engine's state doesn't show that
	isEnding    atomic.Bool // the lab has told it to

	ended chan struct{}
	// These are set before ended is closed:
	err        error
	outsideEnd backend.OutsideEnd
}

// newRun calls start, or takes over a running container if start is nil. It watches for the end in the background, and
// calls last before it reports the end.
func newRun(
	ctx context.Context, engine client.APIClient, id string, start func(context.Context) error, last func(),
) (*nodeRun, error) {
	r := &nodeRun{engine: engine, containerID: id, ended: make(chan struct{})}
	life, stop := context.WithCancel(context.Background())
	end := engine.ContainerWait(life, id, client.ContainerWaitOptions{Condition: container.WaitConditionNextExit})
	if err := r.begin(ctx, start); err != nil {
		stop()
		select { // or the client's goroutine would wait for a reader
		case <-end.Result:
		case <-end.Error: //nolint:errcheck // stop has caused it
		}
		return nil, fmt.Errorf("starting a container: %w", err)
	}
	go func() {
		defer close(r.ended)
		defer last()
		defer stop()
		select {
		case result := <-end.Result:
			if result.StatusCode != 0 {
				r.err = fmt.Errorf("exit status %d", result.StatusCode)
			}
		case r.err = <-end.Error:
		}
		if !r.isEnding.Load() {
			r.outsideEnd = r.findOutsideEnd()
		}
	}()
	return r, nil
}

func (r *nodeRun) begin(ctx context.Context, start func(context.Context) error) error {
	if start != nil {
		if err := start(ctx); err != nil {
			return err
		}
	}
	state, err := r.inspect(ctx)
	if err == nil && start == nil && !state.Running { // the wait may have missed its end
		return errors.New("it has ended again")
	}
	r.pid, r.startedAt = state.Pid, state.StartedAt
	return err
}

// inspect returns the state of the container, which may be in a later run. A removed one has the zero state.
func (r *nodeRun) inspect(ctx context.Context) (container.State, error) {
	info, err := r.engine.ContainerInspect(ctx, r.containerID, client.ContainerInspectOptions{})
	switch {
	case isContainerGone(err):
		return container.State{}, nil
	case err != nil:
		return container.State{}, err
	}
	return *info.Container.State, nil
}

// IsFrozen reports whether somebody has run docker pause.
func (r *nodeRun) IsFrozen(ctx context.Context) bool {
	state, _ := r.inspect(ctx) // without an answer, it isn't known to be
	return state.Paused
}

func (r *nodeRun) PID() int               { return r.pid }
func (r *nodeRun) Ended() <-chan struct{} { return r.ended }
func (r *nodeRun) Err() error             { return r.err }
func (r *nodeRun) Kill() error            { return r.end("KILL") }
func (r *nodeRun) Terminate() error       { return r.end("TERM") }

func (r *nodeRun) hasEnded() bool {
	select {
	case <-r.ended:
		return true
	default:
		return false
	}
}

func (r *nodeRun) end(signal string) error {
	if r.hasEnded() { // the signal could hit the container's next run
		return nil
	}
	r.isEnding.Store(true)
	return r.signal(signal)
}

func (r *nodeRun) signal(name string) error {
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	_, err := r.engine.ContainerKill(ctx, r.containerID, client.ContainerKillOptions{Signal: name})
	if err != nil && !isContainerGone(err) {
		return fmt.Errorf("sending SIG%s to container %s: %w", name, r.containerID, err)
	}
	return nil
}

// Pause sends SIGSTOP, and waits until the node has stopped. It must not use the engine's own pause: under cgroup v1, a
// frozen process outlives SIGKILL, so the node and the relay would stay behind after this process is killed.
func (r *nodeRun) Pause() error {
	if err := r.signal("STOP"); err != nil {
		return err
	}
	r.hasSigstop.Store(true)
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	for {
		top, err := r.engine.ContainerTop(ctx, r.containerID, client.ContainerTopOptions{
			Arguments: []string{"-L", "-o", "pid,stat"},
		})
		switch {
		case isContainerGone(err):
			return fmt.Errorf("pausing container %s: %w", r.containerID, err)
		case ctx.Err() != nil: // without Resume, the node could stop later, and nobody would know
			return errors.Join(fmt.Errorf("pausing container %s: %w", r.containerID, ctx.Err()), r.Resume())
		case err != nil: // the engine's machine has no ps that lists threads, so the signal has to do
			return nil
		case !hasRunningThread(top.Processes, r.pid):
			return nil
		}
	}
}

// hasRunningThread reports whether a thread of a process has yet to stop. Each row has a thread's PID and state.
func hasRunningThread(rows [][]string, pid int) bool {
	return slices.ContainsFunc(rows, func(row []string) bool {
		return len(row) == 2 && row[0] == strconv.Itoa(pid) && !strings.ContainsAny(row[1], "TtZ")
	})
}

// Resume undoes both Pause and docker pause.
func (r *nodeRun) Resume() error {
	ctx, cancel := context.WithTimeout(context.Background(), removeTimeout)
	defer cancel()
	if r.IsFrozen(ctx) {
		_, err := r.engine.ContainerUnpause(ctx, r.containerID, client.ContainerUnpauseOptions{})
		if err != nil && r.IsFrozen(ctx) {
			return fmt.Errorf("unpausing container %s: %w", r.containerID, err)
		}
	}
	if err := r.signal("CONT"); err != nil {
		return err
	}
	r.hasSigstop.Store(false)
	return nil
}

// isContainerGone reports whether an error means that a container has ended or no longer exists.
func isContainerGone(err error) bool { return errdefs.IsNotFound(err) || errdefs.IsConflict(err) }
