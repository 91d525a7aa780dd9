package docker

import (
	"context"
	"iter"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/moby/moby/api/types/events"
	"github.com/moby/moby/client"

	"redislab/lab/backend"
	"redislab/lab/base/clock"
	"redislab/lab/view"
)

var _ backend.Engine = (*Backend)(nil)

// NodeStatus implements backend.Engine.
func (b *Backend) NodeStatus(ctx context.Context, id string) (backend.EngineStatus, error) {
	run := b.pod.nodes.get(id).run
	if run == nil {
		return backend.EngineStatus{}, nil
	}
	state, err := run.inspect(ctx)
	isLast := state.Running && state.StartedAt == run.startedAt && !run.hasEnded()
	isPaused := state.Paused || isLast && run.hasSigstop.Load()
	return backend.EngineStatus{IsRunning: state.Running, IsPaused: isPaused, IsLastInstance: isLast}, err
}

// OutsideEnd implements backend.Engine.
func (b *Backend) OutsideEnd(id string) backend.OutsideEnd {
	run := b.pod.nodes.get(id).run
	if run == nil || !run.hasEnded() {
		return backend.OutsideEnd{}
	}
	return run.outsideEnd
}

// ForgetNode implements backend.Engine. It removes the node's container.
func (b *Backend) ForgetNode(id string) error { return b.pod.removeNode(id) }

// followEngine tells the lab whenever a node's container starts, freezes or continues. Each run watches its own end.
// While the engine's events are unavailable, the lab asks about each node once a second.
func (p *pod) followEngine() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var goroutines sync.WaitGroup
	tellLab := func(id string) {
		catchUp := p.nodes.get(id).spec.CatchUp
		if catchUp != nil {
			goroutines.Go(catchUp)
		}
	}
	filters := make(client.Filters).Add("label", podLabel+"="+p.id).Add("event", "start", "pause", "unpause")
	goroutines.Go(func() {
		for ctx.Err() == nil {
			stream := p.engine.Events(ctx, client.EventsListOptions{Filters: filters})
			for _, id := range p.nodes.ids() { // for what happened before the stream began
				tellLab(id)
			}
			for e := range messagesOf(stream) {
				tellLab(e.Actor.Attributes[NodeLabel])
			}
			_ = clock.Wall{}.Sleep(ctx, time.Second) // the loop notices the end of ctx
		}
	})
	return func() {
		cancel()
		goroutines.Wait()
	}
}

// messagesOf yields events until their stream breaks or its context ends.
func messagesOf(stream client.EventsResult) iter.Seq[events.Message] {
	return func(yield func(events.Message) bool) {
		for {
			select {
			case e := <-stream.Messages:
				if !yield(e) {
					return
				}
			case <-stream.Err: //nolint:errcheck // callers do without the rest, whatever the cause
				return
			}
		}
	}
}

// findOutsideEnd asks the engine whether one of its commands has ended the run. The exit status can't tell: it is the
// same after docker stop and after SHUTDOWN.
func (r *nodeRun) findOutsideEnd() backend.OutsideEnd {
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	filters := make(client.Filters).Add("container", r.containerID).Add("event", "kill", "die")
	endedAt := time.Now()
	stream := r.engine.Events(ctx, client.EventsListOptions{Since: r.startedAt, Filters: filters})
	return outsideEndIn(messagesOf(stream), endedAt)
}

// outsideEndIn reads a run's events up to its death, which was at endedAt on this machine's clock.
func outsideEndIn(history iter.Seq[events.Message], endedAt time.Time) (end backend.OutsideEnd) {
	var killedAt int64 // on the engine's clock
	for e := range history {
		if e.Action == events.ActionDie {
			if end.State == view.StateKilled {
				end.At = endedAt.Add(time.Duration(killedAt - e.TimeNano))
			}
			break
		}
		number, _ := strconv.Atoi(e.Actor.Attributes["signal"]) // 0 is none of these
		switch syscall.Signal(number) {
		case syscall.SIGKILL:
			end, killedAt = backend.OutsideEnd{State: view.StateKilled, At: endedAt}, e.TimeNano
		case syscall.SIGTERM, syscall.SIGINT:
			end = backend.OutsideEnd{State: view.StateStopped, At: endedAt}
		}
	}
	return end
}
