package inproc_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
)

func TestLabsShareABudget(t *testing.T) {
	budget := inproc.NewBudget(16 << 20)
	backend := func() lab.Backend { return inproc.New(inproc.Apart(32<<20), inproc.Within(budget)) }
	greedy := lab.Run(t, lab.Single(), backend())
	var refusal error
	keys := 0
	for ; keys < 200 && refusal == nil; keys++ {
		refusal = greedy.Master(t).Do(t.Context(), "SET", fmt.Sprint(keys), strings.Repeat("x", 100<<10)).Err()
	}
	if refusal == nil || !strings.HasPrefix(refusal.Error(), "OOM") || keys < 80 || keys > 123 {
		t.Fatalf("after %d keys of 100 kB: %v, want OOM at 12 MB", keys, refusal)
	}

	modest := lab.Run(t, lab.Single(), backend())
	if err := modest.Master(t).Do(t.Context(), "SET", "k", "v").Err(); err != nil {
		t.Errorf("a lab with little data cannot write: %v", err)
	}
	for _, leap := range [][]any{{"SETRANGE", "k", 9 << 20, "x"}, {"SETBIT", "k", 72 << 20, 1}} {
		if err := modest.Master(t).Do(t.Context(), leap...).Err(); err == nil {
			t.Errorf("%v takes memory that is not there, want an error", leap)
		}
	}
	if _, err := lab.Start(t.Context(), lab.OneToOne(), backend()); err == nil || !strings.Contains(err.Error(), "16 MB of memory for all labs") {
		t.Errorf("a lab without room: %v, want an error containing %q", err, "16 MB of memory for all labs")
	}

	if err := greedy.Close(); err != nil {
		t.Fatal(err)
	}
	if used, _ := budget.Used(); used != inproc.NodeShare {
		t.Errorf("one small node is left, and %d bytes are taken; want %v", used, inproc.NodeShare)
	}
	lab.Run(t, lab.OneToOne(), backend())
}
