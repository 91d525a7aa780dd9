package history_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/internal/clients/history"
	"redislab/lab/internal/tests/testkit"
)

func TestViolationsReachTheRoot(t *testing.T) {
	var root history.History
	var seen []string
	root.Watch(func(v history.Violation) { seen = append(seen, fmt.Sprint(v.Rule, v.IDs)) })
	h := root.Branch()
	testkit.Must(t, errors.Join(root.Ran("job"), h.Ran("job"), h.Hold("l", "a")))
	testkit.Match(t, "Ran", h.Ran("job"), "job has run twice")
	h.Release("l", "b")
	testkit.Match(t, "Hold", h.Hold("l", "b"), "the lock l has two holders: a and b")
	h.Release("l", "a")
	testkit.Must(t, h.Hold("l", "b"))
	testkit.Match(t, "violations", seen, "[ran-twice[job] two-holders[l]]")
}

func TestDeadlines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var root history.History
		seen := make(chan error, 3)
		root.Watch(func(v history.Violation) { seen <- v.Err })
		h := root.Branch()
		h.Expect("late", time.Second)
		h.Expect("late", time.Hour) // the earlier deadline stays
		h.Expect("timely", time.Hour)
		h.Expect("open", time.Hour)
		testkit.Match(t, "first violation", <-seen, "late has not worked again within 1s")
		testkit.Match(t, "Works", h.Works("late"), "late has not worked again within 1s")
		testkit.Must(t, errors.Join(h.Works("timely"), h.Works("unknown")))
		testkit.Equal(t, "HasDeadline", root.HasDeadline(), true)
		h.GiveUp()
		testkit.Match(t, "second violation", <-seen, "open has not worked again")
		testkit.Equal(t, "HasDeadline after GiveUp", root.HasDeadline(), false)
	})
}

func TestLostWrites(t *testing.T) {
	var h history.History
	h.Acked(history.Write{"kept"}, history.Write{"k", "v"})
	lost, err := history.Missing(h.Writes(), func(w history.Write) (bool, error) { return w[0] == "kept", nil })
	testkit.Equal(t, "Missing", testkit.List(lost, err), "[k v], <nil>")
	testkit.Match(t, "Loss", history.Loss(lost, 2).Err, "lost 1 of 2 acknowledged writes: k v")
	testkit.Match(t, "Loss", history.Loss(strings.Fields("a b c d e f"), 9).Err, "…: a, b, c, d, e and 1 more")
}

func TestBindingReachesSubtests(t *testing.T) {
	var h history.History
	h.Bind(t)
	t.Run("below", func(t *testing.T) { testkit.Equal(t, "is bound", history.Of(t) == &h, true) })
}

func TestSuccessorsKeepTheirWatchers(t *testing.T) {
	var seen []string
	root := new(history.History)
	root.Watch(func(history.Violation) { seen = append(seen, "root") })
	middle := root.Successor().Successor()
	middle.Watch(func(history.Violation) { seen = append(seen, "middle") })
	testkit.Must(t, middle.Successor().Successor().Report(history.Violation{}))
	testkit.Match(t, "watchers", seen, "[middle root]")
}
