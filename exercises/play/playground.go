// Package play builds playgrounds: running topologies to break and repair, without steps or checks. A program writes continuously
// and reports what happens to its writes.
//
//	play.Chapter()        // the playgrounds that the terminal program offers
//	play.On(topology, s)  // a playground that begins with a scenario; it is an exercise like any other
package play

import (
	"context"
	"embed"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/lab"
)

//go:embed *.md single
var lessonMarkdown embed.FS

// Chapter returns the chapter with one playground of each kind.
func Chapter() kit.Chapter {
	ch := kit.Chapter{ID: "play", Title: kit.T("Playground", "试验场")}
	for _, name := range []string{"sentinel", "cluster", "one-to-many"} {
		t, err := lab.ParseTopology(WithShortTimeout(name))
		if err != nil {
			panic(err) // cannot happen: the names above are valid
		}
		ch.Lessons = append(ch.Lessons, On(t, lab.Scenario{}))
	}
	return ch
}

// WithShortTimeout adds a setting to a topology's name: its nodes consider each other down after five seconds. Redis's own default of up to half
// a minute is long when you watch. A name that already has settings stays as it is.
func WithShortTimeout(name string) string {
	kind, _, _ := strings.Cut(name, ":")
	setting := map[string]string{"sentinel": " down-after-milliseconds=5000", "cluster": " cluster-node-timeout=5000"}[kind]
	return name + setting
}

// On returns the playground of a topology. It begins with scenario s; an empty scenario does nothing.
func On(t lab.Topology, s lab.Scenario) kit.Exercise {
	return Script{Topology: t, Scenario: s}.Exercise()
}

// replayActions plays what a learner has typed before. That includes typos, which are no reason to fail.
func replayActions(ctx context.Context, l *lab.Lab, s lab.Scenario) error {
	if clock, ok := l.ControlClock(); ok {
		clock.SetSpeed(rewindClockSpeed)
		defer clock.SetSpeed(1)
	} else {
		s = withShortPauses(s)
	}
	if err := s.Play(ctx, l); !errors.Is(err, lab.ErrMalformed) {
		return err
	}
	return nil
}

// rewindTo returns the playground as it was at a moment. The lab itself starts its loads again.
func (s Script) rewindTo(m *lab.Moment) kit.Exercise {
	ex := s.newPlayground(func(ctx context.Context, r *kit.Run) error {
		reportLoads(r)
		return s.restartProgram(ctx, r)
	})
	ex.From = m
	return ex
}

// restartProgram starts the user's program, if there is one, on a lab that is past the scenario.
func (s Script) restartProgram(ctx context.Context, r *kit.Run) error {
	if s.Program == nil {
		return nil
	}
	return Script{Program: s.Program}.begin(ctx, r)
}

// rewindClockSpeed is how fast a playground repeats earlier actions, on a clock that can be controlled.
const rewindClockSpeed = 20

// withReplay returns the playground that first repeats what was done. That is for labs that can't return to a moment: chance may decide
// otherwise than before.
func (s Script) withReplay(done lab.Scenario) kit.Exercise {
	return s.newPlayground(func(ctx context.Context, r *kit.Run) error {
		if s.Program == nil {
			if err := startProgram(ctx, r); err != nil {
				return err
			}
		}
		if err := replayActions(ctx, r.Lab, done); err != nil {
			return err
		}
		return s.restartProgram(ctx, r)
	})
}

// maxReplayPause is the most that withShortPauses leaves of a pause between two actions. It is enough for a failover.
const maxReplayPause = 20 * time.Second

// withShortPauses returns the scenario with its long pauses shortened, for a lab that runs on the real clock.
func withShortPauses(s lab.Scenario) lab.Scenario {
	var last, saved time.Duration
	at := func(t time.Duration) time.Duration {
		saved += max(0, t-last-maxReplayPause)
		last = t
		return t - saved
	}
	s.Lines = slices.Clone(s.Lines)
	for i := range s.Lines {
		s.Lines[i].At = at(s.Lines[i].At)
	}
	s.End = at(s.End)
	return s
}

func (s Script) newPlayground(begin func(context.Context, *kit.Run) error) kit.Exercise {
	t, texts := s.Topology, fs.FS(lessonMarkdown)
	if len(t.Nodes) == 1 && topologyKindOf(t) == "replicas" { // a single node has its own text under the same ID
		texts, _ = fs.Sub(lessonMarkdown, "single") // fails only for an invalid name
	}
	return kit.Bind(texts, kit.Exercise{
		ID: "play/" + topologyKindOf(t), Chapter: "play", Free: true,
		Topology: func() lab.Topology { return t },
		Again:    s.withReplay,
		Back:     s.rewindTo,
		Begin:    begin,
		Steps: []kit.Step{{
			Name: "play", Look: suggestedCommands(topologyKindOf(t)),
			Do: func(ctx context.Context, r *kit.Run) error { // without a learner, the step ends with the scenario
				over, err := onScenarioEnd.Get(r)
				if err != nil {
					return err
				}
				select {
				case err := <-over:
					return err
				case <-ctx.Done():
					return ctx.Err()
				}
			},
		}},
	})[0]
}

// topologyKindOf returns the kind of the topology. The playground's text and suggested commands depend on it.
func topologyKindOf(t lab.Topology) string {
	switch {
	case slices.ContainsFunc(t.Nodes, func(n lab.NodeSpec) bool { return n.Sentinel }):
		return "sentinel"
	case slices.ContainsFunc(t.Nodes, func(n lab.NodeSpec) bool { return n.Cluster }):
		return "cluster"
	}
	return "replicas"
}

func suggestedCommands(kind string) []kit.Cmd {
	return map[string][]kit.Cmd{
		"sentinel": {kit.AtLab("kill master"), kit.At("sentinel-1", "SENTINEL GET-MASTER-ADDR-BY-NAME mymaster")},
		"cluster":  {kit.AtLab("kill node-1"), kit.At("node-2", "CLUSTER NODES")},
		"replicas": {kit.At("node-1", "INFO replication"), kit.AtLab("kill node-1")},
	}[kind]
}
