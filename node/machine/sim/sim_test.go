package sim

import (
	"strings"
	"testing"
	"time"
)

// loggingProcess is a process that logs what happens to it.
type loggingProcess struct{ h *Host }

func (e *loggingProcess) Accept(c *Conn)             { e.h.Logf("accepts %s", c.Remote()) }
func (e *loggingProcess) Connected(c *Conn)          { e.h.Logf("is connected to %s", c.Remote()) }
func (e *loggingProcess) Receive(c *Conn, msg any)   { e.h.Logf("gets %v from %s", msg, c.Remote()) }
func (e *loggingProcess) Closed(c *Conn, why string) { e.h.Logf("loses %s: %s", c.Remote(), why) }

func newLoggingWorld(seed uint64) (w *World, a, b *Host) {
	w = New(seed)
	start := func(h *Host) Process { return &loggingProcess{h} }
	a, b = w.AddHost("a", "a:1", start), w.AddHost("b", "b:1", start)
	a.Start()
	b.Start()
	return w, a, b
}

// wantLog compares the log without its times.
func wantLog(t *testing.T, w *World, want ...string) {
	t.Helper()
	var got []string
	for _, e := range w.LogEntries() {
		got = append(got, e.HostName+" "+e.Text)
	}
	w.log = nil
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("log\n %s\nwant\n %s", strings.Join(got, "\n "), strings.Join(want, "\n "))
	}
}

func TestConnection(t *testing.T) {
	w, a, b := newLoggingWorld(1)
	c := a.Dial("b:1")
	for i := range 3 {
		c.Send(i) // before the connection is made
	}
	w.Run(time.Second)
	wantLog(t, w, "b accepts a:1", "b gets 0 from a:1", "b gets 1 from a:1", "b gets 2 from a:1", "a is connected to b:1")
	c.peer.Send("back")
	w.Run(time.Second)
	c.peer.Close()
	w.Run(time.Second)
	wantLog(t, w, "a gets back from b:1", "a loses b:1: Server closed the connection")

	b.Crash()
	a.Dial("b:1")
	w.Run(time.Second)
	a.Dial("nowhere:1")
	w.Run(time.Second)
	wantLog(t, w, "a loses b:1: Connection refused", "a loses nowhere:1: Connection refused")
}

func TestCutHoldsBackAndHealDelivers(t *testing.T) {
	w, a, b := newLoggingWorld(2)
	c := a.Dial("b:1")
	w.Run(time.Second)
	w.log = nil
	w.CutOneWay("a:1", "b:1")
	c.Send("late")
	c.peer.Send("in time")
	w.Run(time.Minute)
	wantLog(t, w, "a gets in time from b:1")
	d := a.Dial("b:1") // nobody answers
	d.Send("x")
	b.Crash() // a is told, because the way from b to a is open
	w.Run(time.Minute)
	wantLog(t, w, "a loses b:1: Server closed the connection")
	b.Start()
	w.Heal()
	w.Run(time.Second)
	wantLog(t, w, "b accepts a:1", "b gets x from a:1", "a is connected to b:1")
}

func TestPauseAndDelay(t *testing.T) {
	w, a, b := newLoggingWorld(3)
	b.Pause()
	c := a.Dial("b:1") // the system accepts the connection
	c.Send("hello")
	b.After(time.Second, func() { b.Logf("timer") })
	w.Run(10 * time.Second)
	wantLog(t, w, "a is connected to b:1")
	b.Resume()
	wantLog(t, w, "b accepts a:1", "b gets hello from a:1", "b timer")
	w.Delay("a:1", "b:1", 5*time.Second)
	c.Send("slow")
	w.Run(4 * time.Second)
	wantLog(t, w)
	w.Run(2 * time.Second)
	wantLog(t, w, "b gets slow from a:1")
	b.Crash()
	b.After(0, func() { t.Error("a timer of a dead process") })
	b.Start()
	w.Run(time.Second)
	wantLog(t, w, "a loses b:1: Server closed the connection")
}

func TestSameSeedSameRun(t *testing.T) {
	run := func(seed uint64) string {
		w, a, b := newLoggingWorld(seed)
		for i := range 50 {
			a.Dial("b:1").Send(i)
			b.Dial("a:1").Send(i)
			w.Run(time.Duration(w.Rand().IntN(500)) * time.Microsecond)
		}
		w.Run(time.Second)
		return w.LogText()
	}
	first, again := run(7), run(7)
	if first != again {
		t.Error("the same seed, another run")
	}
	if first == run(8) {
		t.Error("the seed is of no effect")
	}
}

// TestReplication checks that the simulated Redis follows a master, loses it, and starts again with the last master that it was given.
func TestReplication(t *testing.T) {
	w := New(4)
	disk := &RedisDisk{Priority: 100, Master: "127.0.0.1:1"}
	m := NewRedis(w, "m", "127.0.0.1:1", &RedisDisk{Priority: 100})
	r := NewRedis(w, "r", "127.0.0.1:2", disk)
	m.Start()
	r.Start()
	w.Run(2 * time.Second)
	m.Process().(*Redis).Write(1000)
	w.Run(time.Second)
	replica := r.Process().(*Redis)
	if _, up := replica.MasterStatus(); !up || replica.Offset != 1000 {
		t.Errorf("link %v, offset %d; want true and 1000", up, replica.Offset)
	}
	if info := m.Process().(*Redis).infoText(); !strings.Contains(info, "slave0:ip=127.0.0.1,port=2,state=online") {
		t.Errorf("got %q, want it to contain %q", info, "slave0:ip=127.0.0.1,port=2,state=online")
	}
	m.Crash()
	w.Run(3100 * time.Millisecond)
	if info := replica.infoText(); !strings.Contains(info, "master_link_status:down\r\n") || !strings.Contains(info, "master_link_down_since_seconds:3\r\n") {
		t.Errorf("INFO = %q, want the link down for 3 seconds", info)
	}
	c := &Conn{host: r, Tag: &clientSession{authed: true}}
	for _, line := range []string{"MULTI", "SLAVEOF NO ONE", "CONFIG REWRITE", "EXEC"} {
		replica.command(c, strings.Fields(line))
	}
	if !replica.IsMaster() || disk.Master != "" {
		t.Error("not promoted")
	}
	r.Crash()
	r.Start()
	if again := r.Process().(*Redis); !again.IsMaster() || again.runID == replica.runID || again.Offset != 1000 {
		t.Errorf("after a restart: got %+v, want a master with a new run ID at offset 1000", again)
	}
}
