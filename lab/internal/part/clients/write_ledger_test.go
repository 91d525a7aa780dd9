package clients_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
)

// fakeStore plays the part of the server for a ledger. The test decides what it does with a write.
type fakeStore struct {
	redis.Cmdable
	values     map[string]string
	lists      map[string][]string
	replyErr   error  // answered instead of OK …
	applyCount int    // … though the write takes effect that many times
	meanwhile  func() // runs during the next write, unless nil
}

func newFakeStore() *fakeStore {
	return &fakeStore{values: map[string]string{}, lists: map[string][]string{}, applyCount: 1}
}

// write runs SET or RPUSH.
func (s *fakeStore) write(key string, value any) error {
	if f := s.meanwhile; f != nil {
		s.meanwhile = nil
		f()
	}
	for range s.applyCount {
		s.values[key] = fmt.Sprint(value)
		s.lists[key] = append(s.lists[key], s.values[key])
	}
	return s.replyErr
}

func (s *fakeStore) Set(_ context.Context, key string, value any, _ time.Duration) *redis.StatusCmd {
	return redis.NewStatusResult("OK", s.write(key, value))
}

func (s *fakeStore) RPush(_ context.Context, key string, values ...any) *redis.IntCmd {
	return redis.NewIntResult(1, s.write(key, values[0]))
}

func (s *fakeStore) Get(ctx context.Context, key string) *redis.StringCmd {
	if v, ok := s.values[key]; ok {
		return redis.NewStringResult(v, nil)
	}
	return redis.NewStringResult("", redis.Nil)
}

func (s *fakeStore) LRange(ctx context.Context, key string, _, _ int64) *redis.StringSliceCmd {
	return redis.NewStringSliceResult(s.lists[key], nil)
}

func TestLedgerCountsAnswers(t *testing.T) {
	g, s := new(lab.Ledger), newFakeStore()
	for _, c := range []struct {
		fail  error
		apply int
	}{
		{nil, 1}, {redis.Nil, 0}, {errors.New("connection lost"), 1}, {nil, 1},
	} {
		s.replyErr, s.applyCount = c.fail, c.apply
		_, err := g.Write(t.Context(), s, "k")
		if (err == nil) != (c.fail == nil) || c.fail != nil && !errors.Is(err, c.fail) {
			t.Errorf("answer %v gives %v, want the same error", c.fail, err)
		}
	}
	if err := g.Verify(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	r := g.Report()
	if r.Written != 4 || r.Acknowledged != 2 || r.Refused != 1 || r.Unknown != 1 || r.Lost != 0 {
		t.Errorf("got %+v; want Written = 4, Acknowledged = 2, Refused = 1, Unknown = 1, Lost = 0", r)
	}
}

func TestLedgerFindsLostWritesOfARegister(t *testing.T) {
	for name, c := range map[string]struct {
		left string // the value that is left, of 1 to 4; 4 was not answered
		lost int
	}{
		"all there": {"3", 0}, "one lost": {"2", 1}, "two lost": {"1", 2}, "key gone": {"", 3}, "unanswered one survives": {"4", 0},
	} {
		t.Run(name, func(t *testing.T) {
			g, s := new(lab.Ledger), newFakeStore()
			for range 3 {
				if _, err := g.Write(t.Context(), s, "k"); err != nil {
					t.Fatal(err)
				}
			}
			s.replyErr = errors.New("connection lost")
			_, _ = g.Write(t.Context(), s, "k")
			s.values["k"] = c.left
			if c.left == "" {
				delete(s.values, "k")
			}
			if err := g.Verify(t.Context(), s); err != nil {
				t.Fatal(err)
			}
			if r := g.Report(); r.Lost != c.lost {
				t.Errorf("left %q: %+v, want Lost = %v", c.left, r, c.lost)
			}
		})
	}
}

func TestLedgerFindsWritesOfAListAppliedTwice(t *testing.T) {
	g, s := new(lab.Ledger), newFakeStore()
	for _, times := range []int{1, 2, 0, 3} {
		s.applyCount = times
		if _, err := g.Push(t.Context(), s, "l"); err != nil {
			t.Fatal(err)
		}
	}
	if err := g.Verify(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	r := g.Report()
	if r.Lost != 1 || r.LostStamps[0] != 3 || r.Duplicated != 2 || r.DuplicatedStamps[1] != 4 {
		t.Errorf("got %+v; want Lost = 1, LostStamps[0] = 3, Duplicated = 2, DuplicatedStamps[1] = 4", r)
	}
}

// Two writes at the same time may take effect in either order, so neither is lost when the other is read.
func TestLedgerAllowsEitherOrderOfConcurrentWrites(t *testing.T) {
	for left, lost := range map[string]int{"1": 0, "2": 0, "": 2} {
		g, s := new(lab.Ledger), newFakeStore()
		write := func() {
			if _, err := g.Write(t.Context(), s, "k"); err != nil {
				t.Fatal(err)
			}
		}
		s.applyCount, s.meanwhile = 0, write
		write()
		if left != "" {
			s.values["k"] = left
		}
		if err := g.Verify(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		if r := g.Report(); r.Lost != lost {
			t.Errorf("left %q: %+v, want Lost = %v", left, r, lost)
		}
	}
}

func TestLedgerStaleReads(t *testing.T) {
	g, s := new(lab.Ledger), newFakeStore()
	for i, c := range []struct {
		write bool
		seen  string
		stale int
	}{
		{false, "", 0}, {true, "1", 0}, {true, "1", 1}, {false, "2", 1}, {false, "1", 2}, {true, "3", 2},
	} {
		if c.write {
			if _, err := g.Write(t.Context(), s, "k"); err != nil {
				t.Fatal(err)
			}
		}
		s.values["k"] = c.seen
		if c.seen == "" {
			delete(s.values, "k")
		}
		if _, err := g.Read(t.Context(), s, "k"); err != nil {
			t.Fatal(err)
		}
		if r := g.Report(); r.Stale != c.stale {
			t.Errorf("read %d saw %q: %+v, want Stale = %v", i, c.seen, r, c.stale)
		}
	}
}

func TestLedgerRefusesMixedUseAndForeignValues(t *testing.T) {
	g, s := new(lab.Ledger), newFakeStore()
	if _, err := g.Write(t.Context(), s, "k"); err != nil {
		t.Fatal(err)
	}
	if _, err := g.Push(t.Context(), s, "k"); err == nil {
		t.Error("one key as value and as list: no error")
	}
	s.values["k"] = "somebody else's"
	if err := g.Verify(t.Context(), s); err == nil {
		t.Error("a foreign value: no error")
	}
}

func TestLedgerKnowsTheProgramsOwnWrites(t *testing.T) {
	g := new(lab.Ledger)
	g.Acked("a", "b")
	g.Acked("c")
	missing, err := g.Missing(func(name string) (bool, error) { return name == "b", nil })
	if err != nil || !slices.Equal(missing, []string{"a", "c"}) {
		t.Errorf("missing: %v, %v; want [a c]", missing, err)
	}
	if _, err := g.Missing(func(string) (bool, error) { return false, net.ErrClosed }); !errors.Is(err, net.ErrClosed) {
		t.Errorf("an error of the look becomes %v, want %v", err, net.ErrClosed)
	}
}
