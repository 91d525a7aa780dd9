package netfault

import (
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"redislab/lab/base/clock"
	"redislab/lab/internal/sockets/socket"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view/rule"
	"redislab/node/testkit/testset"
)

// outcomeOf names the result of a read or write.
func outcomeOf(err error) string {
	if err == nil {
		return "ok"
	}
	for name, target := range map[string]error{
		"EOF": io.EOF, "silent": os.ErrDeadlineExceeded, "closed": net.ErrClosed,
		"ECONNRESET": syscall.ECONNRESET, "EPIPE": syscall.EPIPE, "ETIMEDOUT": syscall.ETIMEDOUT,
	} {
		if errors.Is(err, target) {
			return name
		}
	}
	return err.Error()
}

// socketScript plays steps on the connection of a client to the node m. A step is a fault, a rule, "wait 5s", or a
// call with its outcome, such as "read EOF" or "read ETIMEDOUT after 45s".
type socketScript struct {
	connPair
	t *testing.T
}

func (s socketScript) play(steps string) {
	for step := range strings.SplitSeq(steps, "; ") {
		switch verb, rest, _ := strings.Cut(step, " "); verb {
		case "read", "write":
			s.call(verb, rest)
		case "reply":
			send(s.t, s.accepted, "x")
		case "serve":
			wantReceived(s.t, s.accepted, "x")
		case "node-reads":
			_, err := s.accepted.Read(make([]byte, 1))
			testkit.Equal(s.t, step, outcomeOf(err), rest)
		case "wait":
			d, err := time.ParseDuration(rest)
			testkit.Must(s.t, err)
			time.Sleep(d)
		default:
			s.strike(step)
		}
	}
}

func (s socketScript) strike(fault string) {
	switch fault {
	case "power-off":
		s.fabric.PowerOff("m")
		s.strike("kill")
	case "kill":
		s.shutDown()
		_ = s.accepted.Close() // the node may be dead already
	case "power-on":
		s.fabric.PowerOn("m")
	case "heal":
		s.fabric.Heal()
	case "cut":
		applyRules(s.t, s.fabric, "cut client m")
	default:
		applyRules(s.t, s.fabric, fault)
	}
}

// shutDown does to the raw socket what a node in this process does when it ends.
func (s socketScript) shutDown() {
	c, isTCP := s.accepted.(*conn)
	if !isTCP {
		return
	}
	if _, err := c.SyscallConn(); err == nil {
		_ = c.TCPConn.CloseWrite() // the node may be dead already
	}
}

// call reads or writes one byte. In real time, only the wait for a silence is short, so a slow machine changes nothing.
func (s socketScript) call(verb, want string) {
	var limit time.Duration
	switch {
	case want != "silent":
		limit = time.Hour
	case s.fabric.memory != nil:
		limit = 10 * time.Minute // longer than any keepalive here, and shorter than unackedTimeout
	default:
		limit = 20 * time.Millisecond
	}
	began := time.Now()
	testkit.Must(s.t, s.dialed.SetDeadline(began.Add(limit)))
	call := s.dialed.Read
	if verb == "write" {
		call = s.dialed.Write
	}
	_, err := call([]byte("x"))
	got := outcomeOf(err)
	if strings.Contains(want, " after ") {
		got += " after " + time.Since(began).String()
	}
	if got != want {
		s.t.Fatalf("%s = %s, want %s", verb, got, want)
	}
}

func playInMemory(t *testing.T, keepAlive net.KeepAliveConfig, steps string) {
	synctest.Test(t, func(t *testing.T) {
		p := connect(t, NewMemory(clock.Wall{}, 1), LabEnd, "m")
		ctx := socket.With(t.Context(), socket.Options{KeepAlive: keepAlive})
		var err error
		p.dialed, err = p.fabric.Dial(ctx, rule.ClientEnd, p.listener.Addr().String())
		testkit.Must(t, err)
		p.accepted, err = p.listener.Accept()
		testkit.Must(t, err)
		socketScript{p, t}.play(steps)
	})
}

// faultPairs has what Linux does if a firewall drops the packets of a cut. The lab differs in one row, which says so.
var faultPairs = []string{
	"cut; kill; read silent; write ok; write ok; read silent",
	"cut; kill; heal; read EOF",
	"cut; reply; kill; heal; read ok; read EOF",
	"kill; cut; read EOF; write ok",
	"kill; heal; read EOF",
	"kill; power-off; read EOF",
	"kill; power-off; power-on; read EOF",
	"reply; cut; read ok; read silent",
	"reply; power-off; read ok; read silent",
	"cut-one-way m client; kill; write ok; write ok; write ok; read silent",
	"cut-one-way client m; kill; read EOF",
	"cut; power-off; heal; write ok; read silent",
	"cut; power-off; power-on; write ok; read silent; heal; read ECONNRESET",
	"power-off; cut; heal; read silent",
	"power-off; write ok; power-on; read ECONNRESET",
	"power-off; power-on; read ECONNRESET; write EPIPE", // Linux stays silent until the client sends something
}

func TestPairsOfFaultsInSimulatedTime(t *testing.T) {
	for _, steps := range faultPairs {
		t.Run(steps, func(t *testing.T) { playInMemory(t, net.KeepAliveConfig{}, steps) })
	}
}

func TestPairsOfFaultsInRealTime(t *testing.T) {
	testset.All.Only(t)
	if runtime.GOOS != "linux" {
		t.Skip("the network in memory follows Linux")
	}
	for _, steps := range faultPairs {
		t.Run(steps, func(t *testing.T) {
			socketScript{connect(t, New(clock.Wall{}, 1), rule.ClientEnd, "m"), t}.play(steps)
		})
	}
}

// On real sockets, the outcome of these rows depends on when a packet arrives.
func TestPairsOfFaultsWithPacketsUnderWay(t *testing.T) {
	for _, steps := range []string{
		"cut; kill; write ok; heal; read EOF; write EPIPE",
		"cut; reply; heal; cut; read ok; read silent",
		"delay client m 1s; reply; cut; read silent; heal; read ok",
		"kill; write ok; cut; write EPIPE",
		"write ok; kill; cut; write ECONNRESET; write EPIPE; read EOF",
		"reply; power-off; write ok; power-on; read ok; read ECONNRESET",
		"delay client m 1s; reply; power-off; heal; write ok; power-on; read ECONNRESET",
		"cut; write ok; kill; heal; read EOF; write EPIPE",
	} {
		t.Run(steps, func(t *testing.T) { playInMemory(t, net.KeepAliveConfig{}, steps) })
	}
}

func TestKeepAliveUnderFaults(t *testing.T) {
	probes := net.KeepAliveConfig{Enable: true, Idle: 30 * time.Second, Interval: 5 * time.Second, Count: 3}
	for _, steps := range []string{
		"cut; read ETIMEDOUT after 45s; read EOF; write EPIPE",
		"cut-one-way m client; read ETIMEDOUT after 45s",
		"cut-one-way client m; read ETIMEDOUT after 45s",
		"drop client m 1; read ETIMEDOUT after 45s",
		"delay client m 1s; read silent",
		"wait 70s; cut; read ETIMEDOUT after 35s",
		"wait 10s; write ok; serve; cut; read ETIMEDOUT after 45s",
		"wait 10s; reply; read ok; cut; read ETIMEDOUT after 45s",
		"cut-one-way client m; wait 20s; reply; read ok; read ETIMEDOUT after 45s",
		"reply; cut; wait 1m; read ok; read ETIMEDOUT",
		"kill; cut; wait 1m; read EOF",
		"cut; wait 10s; kill; read ETIMEDOUT after 35s",
		"cut; wait 10s; power-off; heal; read ETIMEDOUT after 35s",
		"cut; wait 1m; heal; node-reads ECONNRESET",

		// Only a probe or data tells the client that the link works again.
		"cut; wait 39s; heal; read silent",
		"cut; wait 41s; heal; read ETIMEDOUT after 4s",
		"cut; wait 10s; heal; wait 10s; cut; read ETIMEDOUT after 25s",
		"cut; wait 32s; heal; wait 8s; cut; read ETIMEDOUT after 40s",
		"cut; reply; wait 41s; heal; read ok; read silent",

		// A write without an acknowledgement stops the probes.
		"write ok; serve; power-off; write ok; read ETIMEDOUT after 15m24.6s",
		"cut; wait 40s; write ok; read ETIMEDOUT after 15m24.6s",
		"cut-one-way m client; write ok; serve; read ETIMEDOUT after 15m24.6s",
		"delay client m 1s; write ok; cut; read ETIMEDOUT after 15m24.6s",
		"cut; write ok; wait 10m; heal; serve; cut; read ETIMEDOUT after 45s",
	} {
		t.Run(steps, func(t *testing.T) { playInMemory(t, probes, steps) })
	}
}

func TestWriteTimesOutWithoutKeepAlive(t *testing.T) {
	for _, steps := range []string{
		"cut; read silent; write ok; read ETIMEDOUT after 15m24.6s; heal; node-reads ECONNRESET",
		"power-off; write ok; wait 16m; write ETIMEDOUT; write EPIPE",
		"cut; write ok; wait 15m; heal; serve; read silent",
	} {
		t.Run(steps, func(t *testing.T) { playInMemory(t, net.KeepAliveConfig{}, steps) })
	}
}
