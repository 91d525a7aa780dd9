package inproc_test

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/check"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/testkit"
)

// Whichever sentinel the client has chosen, one round loses it together with the master.
func TestAdoptedClientKeepsTimeGoing(t *testing.T) {
	topology := lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "5000"))
	for i := range 3 {
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			s := openShop(l)
			testkit.Must(t, s.order(t.Context(), "0"))
			testkit.Must(t, l.Master(t).Kill())
			testkit.Must(t, l.MustNode(fmt.Sprint("sentinel-", i+1)).Kill())
			var handlers sync.WaitGroup
			for range 8 {
				handlers.Go(func() {
					for s.order(t.Context(), "1") != nil {
						time.Sleep(100 * time.Millisecond)
					}
				})
			}
			handlers.Wait()
		})
	}
}

// failures keeps what a test would have reported.
type failures struct {
	testing.TB
	text string
}

func (f *failures) Failed() bool                      { return true }
func (f *failures) Log(args ...any)                   { f.text += fmt.Sprintln(args...) }
func (f *failures) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

func TestNoneLostLooksForTheLedgersWrites(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		isGone := func(string) (bool, error) { return false, nil }
		l.Ledger().Acked("7")
		before := &failures{TB: t}
		check.New(before).NoneLost(isGone)
		testkit.Equal(t, "failure", before.text, "lost 1 of 1 acknowledged writes: 7")

		testkit.Must(t, l.Reset(t.Context()))
		after := &failures{TB: t}
		check.New(after).NoneLost(isGone)
		testkit.Equal(t, "log after a reset", after.text, check.NothingAcked+"\n")
	})
}

func TestUnusedAnswerHasNotStruck(t *testing.T) {
	inproc.Simulate(t, lab.Single(), func(t *testing.T, l *lab.Lab) {
		for _, command := range []string{"set", "setnx"} {
			testkit.Must(t, l.Answer("master", lab.Answer{To: command, Error: "ERR no", Times: 1}))
		}
		l.Master(t).Client().SetNX(t.Context(), "lock", 1, time.Minute) // go-redis sends SET
		testkit.Must(t, l.Heal())
		testkit.Match(t, "error", l.Parts().Commands.CheckFaultsStruck(), "no command met this fault: node-1 answers setnx …")
	})
}

func TestFailureNamesAForgottenDialer(t *testing.T) {
	for _, isKilled := range []bool{false, true} {
		var test *failures
		inproc.Bubble(t, func(t *testing.T) {
			test = &failures{TB: t}
			l := lab.Run(test, lab.Single(), inproc.Sim())
			options := &redis.Options{Addr: l.Master(t).Addr(), Dialer: refuseLikeTheSystem, MaxRetries: -1}
			if isKilled {
				options.Dialer = l.Dialer(lab.ClientEnd)
				testkit.Must(t, l.Master(t).Kill())
			}
			c := redis.NewClient(options)
			l.Adopt(c)
			testkit.Match(t, "error", c.Ping(t.Context()).Err(), "… refused")
		})
		testkit.Equal(t, "the report names the dialer", strings.Contains(test.text, "l.Dialer"), !isKilled)
	}
}

// refuseLikeTheSystem stands for the default dialer, which might reach somebody else's server.
func refuseLikeTheSystem(_ context.Context, _, addr string) (net.Conn, error) {
	return nil, fmt.Errorf("dial tcp %s: connect: connection refused", addr)
}
