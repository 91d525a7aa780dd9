package cli

import (
	"testing"

	"redislab/exercises/documents"
	"redislab/lab/inproc"
	"redislab/tui/internal/saved/state"
)

// releasedTasks is a state folder that the program of 9ca480dd wrote in a terminal. The learner solved the first task
// of the first document with a hint. In the next lab, they added their own keys, began the task with a writable
// replica, set the key during-task, and left. The tests expect what the release itself showed for that folder.
const releasedTasks = "tasks-9ca480dd"

func TestReleasedOpenTaskGoesBackToItsStart(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		cues := []cue{{"Continue", "c"}}
		l, _ := continueWalkthrough(t, releasedTasks, cues, "2.4 The weakness", "back as they were before the task")
		ownShard{"node-1", 9, "node-2 node-3"}.check(t, l)
		checkOwnKeys(t, l, "node-1")
		wantReply(t, l, "node-1", "exists during-task", "0")
		wantReply(t, l, "node-3", "config get replica-read-only", "replica-read-only yes")
	})
}

func TestReleasedOpenTaskKeepsItsFault(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		cues := []cue{{"Continue", "c"}, {"[enter] your turn", "enter"}}
		l, _ := continueWalkthrough(t, releasedTasks, cues, "Your goal:")
		wantReply(t, l, "node-3", "config get replica-read-only", "replica-read-only no")
		checkOwnKeys(t, l, "node-1")
	})
}

func TestReleasedTasksKeepResultsAndCheckpoints(t *testing.T) {
	s, notice, err := state.Open(copyReleasedDir(t, releasedTasks))
	if err != nil || notice != "" {
		t.Fatalf("got %v, %q; want no error and no notice", err, notice)
	}
	results := map[string]state.TaskResult{documents.SingleID: state.WithHints, documents.ReplicasID: ""}
	for lesson, want := range results {
		attempts := s.Attempts(lesson)
		if got := state.BestTaskResult(attempts); got != want {
			t.Errorf("%s: the task's result = %q, want %q", lesson, got, want)
		}
		if got := state.SumAttempts(attempts).Hints; got != 0 {
			t.Errorf("%s: %d hints count for the steps, want none of the task's", lesson, got)
		}
	}
	checkAllOffered(t, releasedTasks, 22)
}
