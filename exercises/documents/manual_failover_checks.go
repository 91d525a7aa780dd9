package documents

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/exercises/kit/wire"
	"redislab/lab"
	"redislab/lab/message"
	"redislab/lab/view"
	"redislab/node/redis/bus"
)

// typedLinesVal is how many lines the lab had recorded when the learner's turn began.
const typedLinesVal kit.Key[int] = "typed-lines"

// askedForPlainFailover reports whether all the learner's CLUSTER FAILOVER in this turn were without an option. The lab
// doesn't see the learner's own clients.
func askedForPlainFailover(r *kit.Run) (asked bool) {
	lines := r.Lab.Scenario().Lines
	for _, typed := range lines[min(typedLinesVal.Or(r, 0), len(lines)):] {
		_, option, found := strings.Cut(strings.ToLower(typed.Line), "cluster failover")
		if found && strings.TrimSpace(option) != "" {
			return false
		}
		asked = asked || found
	}
	return asked
}

// expectOrderlyHandOver expects a master to follow its replica. Unless the learner has forced that, the master must
// have held writes to the key's slot, and the replica must have caught up before it asked for votes.
func expectOrderlyHandOver(master, replica, key string) kit.Check {
	catchesUp := func(_ context.Context, r *kit.Run, h busHistory) error {
		before, _, ok := h.splitAtPromotion(replica)
		if !ok || !askedForPlainFailover(r) || !isCalmTurn(r) {
			return nil
		}
		pause := slices.IndexFunc(before, func(p lab.BusPacket) bool {
			return p.From == master && p.To == replica && p.MFlags&bus.Paused != 0
		})
		request := slices.IndexFunc(before, func(p lab.BusPacket) bool {
			return p.From == replica && p.Type == bus.AuthRequest
		})
		hasWaited := 0 <= pause && pause < request && before[request].Offset >= before[pause].Offset
		return expect.ErrorIf(r, !hasWaited,
			"%s didn't catch up with the paused %s before the vote", "%s 没有先追平已暂停的 %s 再拉票", replica, master)
	}
	c := expect.Provided(expect.Follows(master, replica), expectWritesHeld(master, key))
	c = withBusRules(c, catchesUp, winsByVotes(replica))
	c.Begin = expect.Sequence(c.Begin, func(_ context.Context, r *kit.Run) error {
		typedLinesVal.Set(r, len(r.Lab.Scenario().Lines))
		return nil
	})
	return c
}

// pauseTrial sends a master a write as soon as that master says that it has paused. It is a message.Listener.
type pauseTrial struct {
	master    string
	paused    chan struct{}
	cancel    func()
	wasServed atomic.Bool
}

func (t *pauseTrial) Wants(h message.Header) bool {
	return h.Link == view.BusLink && h.From == t.master
}

func (t *pauseTrial) Hear(m message.Message) {
	if m.Packet == nil || m.Packet.MFlags&bus.Paused == 0 {
		return
	}
	select {
	case t.paused <- struct{}{}:
	default:
	}
}

// start returns once the trial is ready. It does nothing if the lab can't hear the master, or can't reach it.
func (t *pauseTrial) start(r *kit.Run, write ...string) {
	const minPause = 4 * time.Second // a master gives a manual failover up after 5 s, and then serves writes again
	ended, cancel := context.WithCancel(context.Background())
	t.cancel = cancel
	ready := make(chan struct{})
	defer func() { <-ready }()
	r.Background(func(ctx context.Context) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(ended, cancel)()
		conn, stop := t.connect(ctx, r)
		close(ready)
		if conn == nil {
			return
		}
		defer stop()
		select {
		case <-ctx.Done():
		case <-t.paused:
			sent := r.Lab.Clock().Now()
			reply, err := conn.Do(write...)
			t.wasServed.Store(err == nil && reply.Err() == nil && r.Lab.Clock().Now().Sub(sent) < minPause)
		}
	})
}

// connect returns nil if it fails. It avoids Run.Wire, which would enter the trace of whichever check is running.
func (t *pauseTrial) connect(ctx context.Context, r *kit.Run) (conn *wire.Conn, stop func()) {
	dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
		return r.Lab.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
	}
	conn, err := wire.Dial(ctx, dial, r.Lab.MustNode(t.master).Addr())
	if err != nil {
		return nil, nil
	}
	stopHearing, err := r.Lab.HearMessages(t)
	if err != nil {
		_ = conn.Close() // it has sent nothing
		return nil, nil
	}
	return conn, func() {
		stopHearing()
		_ = conn.Close() // the trial is over
	}
}

// expectWritesHeld expects a master not to serve a write during a manual failover. The write deletes a key that doesn't
// exist, in the slot of a hash tag.
func expectWritesHeld(master, tag string) kit.Check {
	const trialVal kit.Key[*pauseTrial] = "pause-trial"
	begin := func(_ context.Context, r *kit.Run) error {
		if earlier := trialVal.Or(r, nil); earlier != nil {
			earlier.cancel()
		}
		trial := &pauseTrial{master: master, paused: make(chan struct{}, 1)}
		trial.start(r, "DEL", "{"+tag+"}no-such-key")
		trialVal.Set(r, trial)
		return nil
	}
	return kit.Check{Begin: begin, Probe: func(_ context.Context, r *kit.Run) (string, error) {
		trial, err := trialVal.Get(r)
		if err != nil {
			return "", err
		}
		trial.cancel()
		return "", expect.ErrorIf(r, trial.wasServed.Load() && isCalmTurn(r),
			"%s served a write during the failover", "%s 在故障转移期间执行了写入", master)
	}}
}
