package check_test

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/check"
)

// errorRecorder is a test that keeps its errors.
type errorRecorder struct {
	testing.TB
	errors []string
}

func (h *errorRecorder) Errorf(format string, args ...any) {
	h.errors = append(h.errors, fmt.Sprintf(format, args...))
}

func fixedVersion(v int64) func() (int64, error) { return func() (int64, error) { return v, nil } }

func sleepingFunc(d time.Duration, err error) func() error {
	return func() error {
		time.Sleep(d)
		return err
	}
}

func TestHistoryRules(t *testing.T) {
	only := func(there string) func(string) (bool, error) {
		return func(id string) (bool, error) { return strings.Contains(there, id), nil }
	}
	for _, c := range []struct {
		name, want string
		do         func(*check.History)
	}{
		{"all there", "", func(h *check.History) { h.Acked("a"); h.NoneLost(only("ab")) }},
		{"one lost", "lost 1 of 2 acknowledged writes: b", func(h *check.History) { h.Acked("a"); h.Acked("b"); h.NoneLost(only("a")) }},
		{"can't look", "looking for the acknowledged write a: EOF", func(h *check.History) {
			h.Acked("a")
			h.NoneLost(func(string) (bool, error) { return false, io.EOF })
		}},
		{"each once", "", func(h *check.History) { h.Ran("a"); h.Ran("b") }},
		{"three times, said once", "a has run twice", func(h *check.History) { h.Ran("a"); h.Ran("a"); h.Ran("a") }},
		{"one after the other", "", func(h *check.History) { h.Hold("l", "x")(); h.Hold("l", "y"); h.Hold("m", "x") }},
		{"two holders", "the lock l has two holders: x and y", func(h *check.History) { h.Hold("l", "x"); h.Hold("l", "y") }},
		{"a second release frees nothing", "the lock l has two holders: y and z", func(h *check.History) {
			release := h.Hold("l", "x")
			release()
			h.Hold("l", "y")
			release()
			h.Hold("l", "z")
		}},
		{"behind a write", "a read of k went back in time: it returned version 1 after version 2", func(h *check.History) { h.Wrote("k", 2); h.Read("k", fixedVersion(1)) }},
		{"behind a read", "a read of k went back in time: it returned version 0 after version 3", func(h *check.History) { h.Read("k", fixedVersion(3)); h.Read("k", fixedVersion(0)) }},
		{"a write during the read", "", func(h *check.History) { h.Read("k", func() (int64, error) { h.Wrote("k", 2); return 1, nil }) }},
		{"a read that fails", "", func(h *check.History) { h.Wrote("k", 2); h.Read("k", func() (int64, error) { return 0, io.EOF }) }},
		{"two short outages and a pause", "", func(h *check.History) {
			try := h.AnswersWithin(5 * time.Second)
			for range 2 {
				try(sleepingFunc(4*time.Second, io.EOF))
				try(sleepingFunc(0, nil))
				time.Sleep(time.Minute)
			}
		}},
		{"a long outage", "the program has not answered for 6s, longer than 5s; the last error: down", func(h *check.History) {
			try := h.AnswersWithin(5 * time.Second)
			try(sleepingFunc(3*time.Second, io.EOF))
			try(sleepingFunc(3*time.Second, errors.New("down")))
		}},
	} {
		synctest.Test(t, func(t *testing.T) {
			test := &errorRecorder{TB: t}
			c.do(check.New(test))
			if got := strings.Join(test.errors, "\n"); got != c.want {
				t.Errorf("%s: got %q, want %q", c.name, got, c.want)
			}
		})
	}
}
