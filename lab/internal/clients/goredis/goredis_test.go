package goredis

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab/base/lists"
	"redislab/lab/internal/tests/testkit"
)

// serverError is an error reply.
type serverError struct{ error }

func (serverError) RedisError() {}

func TestErrorKind(t *testing.T) {
	noMaster := fmt.Errorf("all sentinels specified are unreachable: %w", redis.Nil)
	for err, want := range map[error]string{
		nil: ", false",
		serverError{errors.New("READONLY replica")}: "READONLY, true",
		serverError{errors.New("WRONGTYPE key")}:    "WRONGTYPE, false",
		noMaster:                                    "no-sentinel, true",
		os.ErrDeadlineExceeded:                      "timeout, true",
		syscall.ECONNREFUSED:                        "refused, true",
		io.EOF:                                      "closed, true",
		context.Canceled:                            "other, false",
	} {
		kind := ErrorKind(err)
		testkit.Equal(t, fmt.Sprint(err, ": kind, IsUnavailable"), testkit.List(kind, IsUnavailable(kind)), want)
	}
	testkit.Equal(t, "IsNilReply without a key", IsNilReply(redis.Nil), true)
	testkit.Equal(t, "IsNilReply without a master", IsNilReply(noMaster), false)
}

func TestLogLinesReachTheirLab(t *testing.T) {
	stopA, stopB := CaptureLog([]string{"a:1"}), CaptureLog([]string{"b:1"})
	for _, line := range []string{"all", "a:1", "all"} {
		logger.Printf(t.Context(), "%s", line)
	}
	testkit.Equal(t, "log of a", stopA(), []string{"a:1", "all"})
	logger.Printf(t.Context(), "%s", strings.Repeat("x", 201))
	testkit.Equal(t, "log of b", stopB(), []string{"all", strings.Repeat("x", 200) + " …"})
}

func serversOf(all ...*testkit.Server) Servers {
	return func() []*redis.Options {
		return lists.Map(all, func(s *testkit.Server) *redis.Options {
			return WithMinimalOptions(&redis.Options{Dialer: s.DialAddr, Protocol: 2})
		})
	}
}

func TestRepeatableRoutingAsksNodesInTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		withSlots := func(slots ...any) *testkit.Server {
			return testkit.NewServer(t, testkit.Replies{"cluster slots": slots})
		}
		owner := []any{"h", 1, "id"}
		o := WithMinimalOptions(&redis.ClusterOptions{ReadOnly: true})
		WithRepeatableRouting(o, serversOf(withSlots(), withSlots([]any{0, 1, owner}), withSlots([]any{0, 2, owner})))
		testkit.Equal(t, "sends READONLY", o.OnConnect != nil, true)
		testkit.Equal(t, "DialerRetries", o.DialerRetries, 1)
		testkit.Match(t, "notifications", o.MaintNotificationsConfig.Mode, "disabled")
		for _, want := range []int{1, 2, 1} {
			slots, err := o.ClusterSlots(t.Context())
			testkit.Must(t, err)
			testkit.Equal(t, "last slot", slots[0].End, want)
			testkit.Equal(t, "hides IPs", slots[0].Nodes[0].Addr != "h:1", dropsLoopbackIPs())
		}
	})
}

func TestSentinelDialer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := testkit.NewServer(t, testkit.Replies{
			"sentinel replicas m": []any{strings.Fields("ip r port 1"), strings.Fields("ip x port 1 flags s_down")},
			"subscribe":           []string{"message", "+switch-master", "m a 1 b 1"},
		})
		var dialled []string
		d := SentinelDialer{Sentinels: serversOf(s), Name: "m", Replicas: true}
		d.DialNode = func(ctx context.Context, _, addr string) (net.Conn, error) {
			dialled = append(dialled, addr)
			return s.Dial(ctx)
		}
		_, err := d.Dial(t.Context(), "", "")
		testkit.Equal(t, "error without a master", ErrorKind(err), "no-sentinel")
		s.Set("sentinel get-master-addr-by-name m", []string{"a", "1"})
		toReplica, _ := d.Dial(t.Context(), "", "")
		d.Replicas = false
		toMaster, _ := d.Dial(t.Context(), "", "")
		testkit.Match(t, "dialled", dialled, "[r:1 a:1]")

		s.Set("ping", testkit.Silence)
		ctx, cancel := context.WithTimeout(t.Context(), 7*time.Second)
		defer cancel()
		d.Watch(ctx)
		testkit.Equal(t, "connection to the old master", toMaster.SetDeadline(time.Time{}), io.ErrClosedPipe)
		testkit.Equal(t, "connection to the replica", toReplica.SetDeadline(time.Time{}), nil)
		testkit.Match(t, "after silence", s.Received(), "…subscribe +switch-master; ping; sentinel get-master…")
	})
}
