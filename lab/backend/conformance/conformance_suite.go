package conformance

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/backend"
)

// Subject is a backend under test.
type Subject struct {
	// New returns a new backend. It is called within the bubble, if there is one.
	New func(t testing.TB) backend.Backend
	// Bubble runs a case in a testing/synctest bubble; nil for wall time.
	Bubble func(t *testing.T, body func(t *testing.T))
	// Sample makes a short run take only every fourth case, for a backend that shares most of its code with another one.
	Sample bool
	// OneIn makes a run take only one case in that many, for a slow backend; 0 takes all. Turn selects which cases.
	OneIn, Turn int
}

// testCase is one thing that a backend must do.
type testCase struct {
	name                 string
	requiredCapabilities []backend.Capability
	body                 func(t *testing.T, b backend.Backend)
	isSlow               bool // it waits for seconds, so it may run in parallel with others like it
}

func allCases() []testCase {
	return slices.Concat(lifecycleCases(), viewCases(), faultCases(), clientCases(), sentinelCases(), clusterCases(),
		tlsCases(), closeCases(), deploymentCases(), messageCases(), keptDataCases())
}

// SideBySide lets eight waiting cases run in parallel, however few processors there are, unless go test got the flag -parallel. It is for
// TestMain.
func SideBySide() error {
	flag.Parse()
	got := false
	flag.Visit(func(f *flag.Flag) { got = got || f.Name == "test.parallel" })
	if got {
		return nil
	}
	return flag.Set("test.parallel", "8")
}

// Run runs the suite.
func Run(t *testing.T, s Subject) {
	t.Helper()
	bubble := s.Bubble
	if bubble == nil {
		bubble = func(t *testing.T, body func(t *testing.T)) { body(t) }
	}
	for i, c := range allCases() {
		if s.Sample && testing.Short() && i%4 != 0 {
			continue
		}
		if s.OneIn > 0 && (i+s.Turn)%s.OneIn != 0 {
			continue
		}
		t.Run(c.name, func(t *testing.T) {
			if c.isSlow && s.Bubble == nil {
				t.Parallel()
			}
			bubble(t, func(t *testing.T) {
				b := s.New(t)
				if missing := b.Capabilities().Missing(c.requiredCapabilities...); len(missing) > 0 {
					_ = b.Close() // nothing has used it
					t.Skipf("backend %s lacks %v", b.Name(), missing)
				}
				c.body(t, b)
			})
		})
	}
}

const (
	waitTimeout  = 20 * time.Second // limits waits, and is far more than any backend needs
	pollInterval = 5 * time.Millisecond
)

// withTimeout returns a context for things that must not take longer than d.
func withTimeout(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

// await waits until ok holds. If that takes too long, the test fails and shows what was seen last.
func await(t *testing.T, what string, ok func() (seen any, holds bool)) {
	t.Helper()
	awaitWithRenewedTimeout(t, what, func() bool { return false }, ok)
}

// awaitWithRenewedTimeout is await with a time limit that starts again as long as excused holds.
func awaitWithRenewedTimeout(t *testing.T, what string, excused func() bool, ok func() (seen any, holds bool)) {
	t.Helper()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for began := time.Now(); ; {
		seen, holds := ok()
		if holds {
			return
		}
		if excused() {
			began = time.Now()
		}
		timer.Reset(pollInterval)
		select {
		case <-timer.C:
		case <-t.Context().Done():
		}
		if time.Since(began) > waitTimeout || t.Context().Err() != nil {
			t.Fatalf("waited for %s; saw %v", what, seen)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// mustSet and mustGet use the node as a client does. mustGet returns an error as text in parentheses.
func mustSet(t *testing.T, n *lab.Node, key, value string) {
	t.Helper()
	if err := n.Do(withTimeout(t, waitTimeout), "SET", key, value).Err(); err != nil {
		t.Fatalf("SET on %s: %v", n.ID(), err)
	}
}

func mustGet(t *testing.T, n *lab.Node, key string) string {
	t.Helper()
	var v string
	var err error
	await(t, n.ID()+" has loaded its data", func() (any, bool) {
		v, err = n.Do(withTimeout(t, waitTimeout), "GET", key).Text()
		return err, err == nil || !strings.HasPrefix(err.Error(), "LOADING")
	})
	if err != nil {
		return "(" + err.Error() + ")"
	}
	return v
}

// wantAcks checks how many replicas acknowledge all writes within d. It sends WAIT on a connection that has just written.
func wantAcks(t *testing.T, n *lab.Node, replicas int, d time.Duration, want int) {
	t.Helper()
	conn := n.Client().Conn()
	defer conn.Close()
	ctx := withTimeout(t, waitTimeout+d)
	must(t, conn.Set(ctx, "labtest:acked", time.Now().String(), 0).Err())
	got, err := conn.Do(ctx, "WAIT", replicas, d.Milliseconds()).Int()
	must(t, err)
	wantEqual(t, "replicas that acknowledge", got, want)
}

func wantEqual[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

func wantValue(t *testing.T, n *lab.Node, key, want string) {
	t.Helper()
	wantEqual(t, "GET "+key+" on "+n.ID(), mustGet(t, n, key), want)
}

func wantReplicaOf(t *testing.T, l *lab.Lab, n, master *lab.Node) {
	t.Helper()
	v := l.View(t.Context()).Node(n.ID())
	wantEqual(t, "the role of "+n.ID(), string(v.Role)+" of "+v.MasterID, "replica of "+master.ID())
}

// wantError checks that err is an error whose text contains part.
func wantError(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("got %v, want an error containing %q", err, part)
	}
}

func wantErrorIs(t *testing.T, err, target error) {
	t.Helper()
	wantEqual(t, fmt.Sprintf("errors.Is(%v, %v)", err, target), errors.Is(err, target), true)
}

func wantErrorKind(t *testing.T, err error, want string) {
	t.Helper()
	wantEqual(t, fmt.Sprintf("the kind of the error %v", err), lab.ErrorKind(err), want)
}
