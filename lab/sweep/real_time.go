package sweep

import (
	"cmp"
	"testing"

	"redislab/lab"
	"redislab/lab/internal/nodes/topology"
)

func startInRealTime(t *testing.T, nodes lab.Topology, s settings) *lab.Lab {
	t.Helper()
	b, err := s.open()
	if err != nil {
		t.Fatal(notJudged + err.Error())
	}
	if b.Capabilities().SimulatedTime {
		_ = b.Close() // nothing has used it
		t.Fatal("sweep.InRealTime has got a backend in simulated time: give it inproc.Open, or leave the option out")
	}
	if s.isShort {
		nodes = lab.Topology(topology.Plan(nodes).WithShortWaits(shortFailureTimeout))
	}
	return lab.Run(t, nodes, b, s.labOptions...)
}

// obstacle returns why real time can't play a case, or "".
func (s strike) obstacle(calm outcome) miss {
	stalls := s.kind.moment == inClient || s.kind.moment == afterEarlier
	switch {
	case stalls && s.viaAddress:
		return cannotStall
	case s.kind.name == CancelContext && s.viaAddress && calm.hasChild:
		return cannotCancel
	case s.kind.name == RivalOverlaps && calm.hasOtherChild:
		return cannotOverlap
	}
	return ""
}

// pauseWrites keeps a master that is about to die from acknowledging more writes. In real time, other connections go on
// while the lab secures the data.
func (h hit) pauseWrites(m master) {
	wakesUp := h.fault() == FreezeMaster && !m.isReplaceable
	if !wakesUp && h.fault() != LoseWrites {
		_, _ = h.do(m.Node, "CLIENT", "PAUSE", "60000", "WRITE") // Redis before 6.2 can't
	}
}

// limitSilence calls end if the client still waits on the struck connection when short settings have no more time.
// It does so only if the client would time out later: one that may hang for good must get that verdict.
func (h hit) limitSilence(end func() error) {
	if !h.settings.isShort {
		return
	}
	h.later(h.settings.maxShortWait(), func() error {
		if isClosed(h.returned) || !h.client.hasOpen(h.conn) || !h.conn.TimesOutWithin(h.settings.fullTimeLimit) {
			return nil
		}
		return cmp.Or(end(), error(silenceEnded))
	})
}
