package inproc_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
)

// borrower is a test that may fail without failing the real one.
type borrower struct{ fakeTest }

func (b *borrower) Errorf(format string, args ...any) { b.Error(fmt.Sprintf(format, args...)) }
func (b *borrower) Fatalf(format string, args ...any) { b.Fatal(fmt.Sprintf(format, args...)) }

// borrow runs a test that borrows l, and returns its log and whether it has failed.
func borrow(t *testing.T, l *lab.Lab, body func(t testing.TB)) (log string, hasFailed bool) {
	b, done := &borrower{fakeTest{TB: t}}, make(chan struct{})
	go func() {
		defer close(done)
		l.Lend(b)
		body(b)
	}()
	<-done
	return b.runCleanups(), b.failed
}

func borrowAndPass(t *testing.T, l *lab.Lab, body func(t testing.TB)) {
	t.Helper()
	if log, hasFailed := borrow(t, l, body); hasFailed {
		t.Errorf("the borrower has failed:\n%s", log)
	}
}

// startShared starts a lab as TestMain does.
func startShared(t *testing.T, opts ...lab.Option) *lab.Lab {
	l, err := lab.Start(t.Context(), lab.Single(), inproc.New(), opts...)
	testkit.Must(t, err)
	t.Cleanup(func() { testkit.Must(t, l.Close()) })
	return l
}

func TestOnlyTheBorrowerAnswersForItsSlips(t *testing.T) {
	l := startShared(t, lab.Strict())
	for want, slip := range map[string]func(){
		`"kil"`:  func() { l.Do(t.Context(), "kil node-1") },
		"nod-1":  func() { l.MustNode("nod-1") },
		"resume": func() { _ = l.MustNode("node-1").Resume() },
	} {
		log, hasFailed := borrow(t, l, func(testing.TB) { slip() })
		if !hasFailed || !strings.Contains(log, want) || !strings.Contains(log, "loan_test.go:") {
			t.Errorf("failed = %t, want a failure that names %s and its line:\n%s", hasFailed, want, log)
		}
		borrowAndPass(t, l, func(testing.TB) {})
	}
}

func TestBorrowersReportHasOnlyItsOwnEvents(t *testing.T) {
	l := startShared(t)
	borrowAndPass(t, l, func(t testing.TB) { testkit.Must(t, l.Master(t).Pause()) })
	log, _ := borrow(t, l, func(t testing.TB) {
		testkit.Must(t, l.Master(t).Kill())
		t.Error("no order")
	})
	if !strings.Contains(log, "node-1 killed") || strings.Contains(log, "paused") {
		t.Errorf("want the kill, and not the earlier test's pause:\n%s", log)
	}
}

func TestNextBorrowerFindsTheLabReset(t *testing.T) {
	inproc.Simulate(t, lab.OneToMany(2), func(t *testing.T, l *lab.Lab) {
		testkit.Must(t, l.Do(t.Context(), "@master SET fixture 1"))
		borrowAndPass(t, l, func(t testing.TB) {
			testkit.Equal(t, "the lender's keys", l.Master(t).Keys(), nil)
			testkit.Must(t, l.Do(t.Context(), "@master SET order tea"))
			testkit.Must(t, l.RemoveNode(t.Context(), "node-3"))
			_, err := l.AddNode(t.Context(), lab.NodeSpec{ID: "extra", Follows: "node-1"})
			testkit.Must(t, err)
			testkit.Must(t, l.Handle("hello-shop", func([]string) any { return "hi" }))
			l.Meanwhile(func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() })
			testkit.Must(t, l.Cut("node-1", "node-2"))
			time.Sleep(2 * time.Second)
			testkit.Must(t, l.Master(t).Kill())
		})
		borrowAndPass(t, l, func(t testing.TB) {
			master := l.Master(t)
			replicas := master.Client().InfoMap(t.Context()).Item("Replication", "connected_slaves")
			testkit.Match(t, "replicas, extra node, keys and faults",
				testkit.List(replicas, l.Node("extra") != nil, master.Keys(), l.Faults()), "2, false, [], []")
			testkit.Match(t, "the handled command", master.Client().Do(t.Context(), "hello-shop").Err(), "ERR unknown…")
			l.Settle(t)
		})
	}, lab.Strict())
}

func TestNoBorrowerFindsTheOwnersChanges(t *testing.T) {
	inproc.Simulate(t, lab.Sentinel(3, 1), func(t *testing.T, l *lab.Lab) {
		for _, c := range []struct{ change, query, unwanted string }{
			{"@master CONFIG SET maxmemory-policy allkeys-lru", "@master CONFIG GET maxmemory-policy", "allkeys-lru"},
			{"@node-2 ACL SETUSER shop", "@node-2 ACL USERS", "shop"},
			{"@master SCRIPT LOAD return", "@master INFO memory", "number_of_cached_scripts:1"},
			{"@sentinel-2 SENTINEL SET mymaster parallel-syncs 7777", "@sentinel-2 SENTINEL MASTERS", "7777"},
		} {
			words := strings.Fields(c.change)
			n, err := l.Parts().Fleet.FindNode(t.Context(), words[0][1:])
			testkit.Must(t, err)
			conn := redis.NewClient(&redis.Options{Addr: n.Addr(), Dialer: l.Dialer("client")}) // unseen by the record
			testkit.Must(t, conn.Do(t.Context(), lists.Map(words[1:], func(w string) any { return w })...).Err())
			testkit.Must(t, conn.Close())
			borrowAndPass(t, l, func(t testing.TB) {
				reply, err := l.Exec(t.Context(), c.query)
				if err != nil || strings.Contains(reply, c.unwanted) {
					t.Errorf("after the owner's %s: %v\n%s", c.change, err, reply)
				}
			})
		}
	})
}

func TestUntouchedLabIsResetOncePerLoan(t *testing.T) {
	for _, topology := range []lab.Topology{lab.OneToMany(2), lab.Sentinel(3, 2), lab.Cluster(3, 1)} {
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			borrowAndPass(t, l, func(testing.TB) {})
			before, _ := l.Parts().Moments.Resets()
			time.Sleep(10 * time.Second)
			borrowAndPass(t, l, func(testing.TB) {})
			after, _ := l.Parts().Moments.Resets()
			testkit.Equal(t, "resets", after-before, 1)
		})
	}
}

func TestOnlyTheLoansClientsCloseWithIt(t *testing.T) {
	l := startShared(t)
	adopt := func() *redis.Client {
		c := redis.NewClient(&redis.Options{Addr: l.MustNode("node-1").Addr()})
		l.Adopt(c)
		return c
	}
	lenders := adopt()
	var borrowers *redis.Client
	borrowAndPass(t, l, func(testing.TB) { borrowers = adopt() })
	testkit.Equal(t, "the borrower's client", borrowers.Ping(t.Context()).Err(), redis.ErrClosed)
	testkit.Equal(t, "the lender's client", lenders.Ping(t.Context()).Err(), nil)
}

func TestLendSaysWhyItRefuses(t *testing.T) {
	wantRefusal := func(l *lab.Lab, want string) {
		t.Helper()
		log, hasFailed := borrow(t, l, func(t testing.TB) { t.Log("the test goes on") })
		if !hasFailed || !strings.Contains(log, want) || strings.Contains(log, "goes on") {
			t.Errorf("failed = %t, want the test to end with %q:\n%s", hasFailed, want, log)
		}
	}
	l := startShared(t)
	borrowAndPass(t, l, func(first testing.TB) {
		testkit.Must(t, l.Do(t.Context(), "@master SET order tea"))
		wantRefusal(l, t.Name()+" has it")
		l.Master(first).Check(first, "order", "tea")
	})
	testkit.Must(t, l.Close())
	wantRefusal(l, lab.ErrClosed.Error())
	wantRefusal(startShared(t, lab.Dir(t.TempDir())), "without lab.Dir")
}

func TestResetOfAClosedLab(t *testing.T) {
	l := startShared(t)
	t.Run("bound", func(t *testing.T) { l.Bind(t) })
	if err := l.Reset(t.Context()); !errors.Is(err, lab.ErrClosed) || len(l.Events()) == 0 {
		t.Errorf("Reset = %v, with %d events left; want ErrClosed, and the events", err, len(l.Events()))
	}
}
