// Package play builds playgrounds: running topologies to break and repair, without steps or checks. A program writes continuously
// and reports what happens to its writes.
//
//	play.Chapter()        // the playgrounds that the terminal program offers
//	play.On(topology, s)  // a playground that begins with a scenario; it is an exercise like any other
//
// The manual doesn't show this package's names, so it promises nothing.
package play

import (
	"context"
	"embed"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/commands"
	"redislab/lab/say"
	"redislab/lab/view"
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
	if err := s.Play(ctx, l); !errors.Is(err, commands.ErrMalformed) {
		return err
	}
	return nil
}

// rewindTo returns the playground as it was at a moment. The lab itself starts its loads again.
func (s Script) rewindTo(m *lab.Moment) kit.Exercise {
	ex := s.newPlayground(func(ctx context.Context, r *kit.Run) error {
		reportLoads(r)
		if s.Program == nil {
			writeAgainAfterResets(r)
		}
		return s.restartProgram(ctx, r)
	})
	ex.From = m
	return ex
}

// startOwnProgram starts the lab's own writer. A cluster without a scenario first gets keys, so that a reshard has
// something to move.
func (s Script) startOwnProgram(ctx context.Context, r *kit.Run) error {
	isBlank := s.File == "" && len(s.Scenario.Lines) == 0
	if isBlank && topologyKindOf(s.Topology) == "cluster" {
		_ = clusterkit.FillMasters(ctx, r) // a cluster that refuses writes is still a playground
	}
	return startProgram(ctx, r)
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
			if err := s.startOwnProgram(ctx, r); err != nil {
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
	return withTrueCounts(kit.Bind(texts, kit.Exercise{
		ID: "play/" + topologyKindOf(t), Chapter: "play", Free: true,
		Topology: func() lab.Topology { return t },
		Again:    s.withReplay,
		Back:     s.rewindTo,
		Begin:    begin,
		Steps: []kit.Step{{
			Name: "play", Look: suggestedCommands(t),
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
	})[0], t)
}

// topologyKindOf returns the kind of the topology. The playground's text and suggested commands depend on it.
func topologyKindOf(t lab.Topology) string {
	switch {
	case slices.ContainsFunc(t.Nodes, func(n backend.NodeSpec) bool { return n.Sentinel }):
		return "sentinel"
	case slices.ContainsFunc(t.Nodes, func(n backend.NodeSpec) bool { return n.Cluster }):
		return "cluster"
	}
	return "replicas"
}

// suggestedCommands returns commands to try, with the names that the topology has.
func suggestedCommands(t lab.Topology) []kit.Cmd {
	if len(t.Nodes) == 0 {
		return nil
	}
	for _, n := range t.Nodes {
		if len(n.Watches) > 0 {
			return []kit.Cmd{kit.AtLab("kill master"), kit.At(n.ID, "SENTINEL GET-MASTER-ADDR-BY-NAME "+n.Watches[0].Name)}
		}
	}
	first := t.Nodes[0].ID
	if topologyKindOf(t) == "cluster" {
		return []kit.Cmd{kit.AtLab("kill " + first), kit.At(t.Nodes[min(1, len(t.Nodes)-1)].ID, "CLUSTER NODES")}
	}
	return []kit.Cmd{kit.At(first, "INFO replication"), kit.AtLab("kill " + first)}
}

// withTrueCounts returns the playground with other texts where the usual ones would name a wrong number of nodes.
func withTrueCounts(ex kit.Exercise, t lab.Topology) kit.Exercise {
	count := map[view.Role]int{}
	for _, n := range t.Nodes {
		count[n.Role()]++
	}
	switch kind := topologyKindOf(t); {
	case kind == "cluster" && (count[view.Master] != 3 || count[view.Replica] != 3):
		ex.Title = say.Textf("A cluster of %d nodes", "%d 节点集群", len(t.Nodes))
		ex.Summary = kit.T("There are no tasks or questions here. Kill a master, move slots, or try a hash tag.", "这里没有任务，也没有提问。可以杀死主节点、迁移槽，或者试试哈希标签。")
	case kind == "sentinel" && (count[view.Master] != 1 || count[view.Replica] != 2 || count[view.SentinelRole] != 3):
		ex.Title = say.Textf("Sentinels: %d, masters: %d, replicas: %d", "%d 个哨兵、%d 主 %d 从", count[view.SentinelRole], count[view.Master], count[view.Replica])
	}
	return ex
}
