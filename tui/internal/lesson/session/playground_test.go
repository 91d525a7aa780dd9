package session_test

import (
	"errors"
	"os"
	"testing"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/tui/internal/lesson/session"
)

func TestOnlyPlaygroundsGoBackAndOnlyLessonsHaveUnstartedNodes(t *testing.T) {
	for _, isPlayground := range []bool{true, false} {
		inproc.Bubble(t, func(t *testing.T) {
			ctx, reg, ex := t.Context(), session.NewRegistry(), lessonOn(lab.OneToOne())
			reg.ScenarioDir, ex.Free = t.TempDir(), isPlayground
			s := reg.Open(ex, inproc.Sim(), kit.Watch, kit.En)
			defer func() { _ = s.Close() }()
			if err := s.Start(ctx); err != nil || len(reg.Labs()) != 1 {
				t.Fatalf("Start = %v with %d labs, want one lab", err, len(reg.Labs()))
			}
			if replies, err := s.Probe(ctx, "node-1", []string{"PING"}); err != nil || replies[0].Text != "PONG" {
				t.Errorf("Probe = %v, %v; want PONG", replies, err)
			}
			s.SaveCheckpoint()
			s.RecordCommand("node-1", "PING")
			s.RecordReply("PONG")
			_, err := s.RunLabCommand(ctx, "stop node-2")
			if err := errors.Join(err, os.Remove(s.Lab().MustNode("node-2").Part().LogFile())); err != nil {
				t.Fatal(err)
			}
			for line := range 2 {
				if got := s.CheckpointBefore(line) != nil; got != isPlayground {
					t.Errorf("can go back to line %d = %t, want %t", line, got, isPlayground)
				}
			}
			if got := s.View(ctx).Nodes[1].Unstarted; got == isPlayground {
				t.Errorf("Unstarted = %t, want %t", got, !isPlayground)
			}
			if !isPlayground {
				return
			}
			if saved, err := s.SaveTest(ctx, kit.En, true); err != nil || !saved.NeedsClone {
				t.Errorf("a guest's test = %+v, %v; want one without a copy of the lab", saved, err)
			}
		})
	}
}
