// Package idle tells when the clients of a test in real time have nothing left to do. In simulated time, any sleep
// shows that, and a watcher only hands on the clients' connections.
//
//	watcher := idle.Watch(t) // before the test starts its lab
//	go rdb.Incr(ctx, "visits")
//	watcher.Wait()
package idle

import (
	"maps"
	"runtime/metrics"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
	"redislab/node/resp"
)

// Watcher follows the connections of a test's clients. It is safe for concurrent use.
type Watcher struct {
	mu       sync.Mutex
	conns    map[*tap.Conn]bool
	commands map[string]int // by the client's name
	onAdd    func(*tap.Conn)
}

// watchers is global because a lab gets nothing of a sweep but its test.
var watchers sync.Map

// Watch returns a watcher, to which the labs of t add their connections.
func Watch(t testing.TB) *Watcher {
	w := &Watcher{conns: map[*tap.Conn]bool{}, commands: map[string]int{}}
	watchers.Store(t.Name(), w)
	t.Cleanup(func() { watchers.Delete(t.Name()) })
	return w
}

// Of returns a test's watcher, or nil.
func Of(t testing.TB) *Watcher {
	found, _ := watchers.Load(t.Name())
	w, _ := found.(*Watcher)
	return w
}

// OnAdd sets a function that gets each further connection, before it is used.
func (w *Watcher) OnAdd(f func(*tap.Conn)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.onAdd = f
}

// Add follows a connection that has not been used yet.
func (w *Watcher) Add(conn *tap.Conn) {
	conn.Observe(tap.Observer{
		Sent: func(tap.Command) func(resp.Value) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.commands[conn.Client]++
			return nil
		},
		Ended: func(bool) {
			w.mu.Lock()
			defer w.mu.Unlock()
			delete(w.conns, conn)
		},
	})
	w.mu.Lock()
	defer w.mu.Unlock()
	w.conns[conn] = true
	if w.onAdd != nil {
		w.onAdd(conn)
	}
}

// CommandsExcept returns how many commands all clients but one have sent.
func (w *Watcher) CommandsExcept(client string) (count int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name, n := range w.commands {
		if name != client {
			count += n
		}
	}
	return count
}

const (
	lookInterval = 200 * time.Microsecond
	maxReplyTime = 2 * time.Second        // a frozen node never replies
	maxWorkTime  = 250 * time.Millisecond // other tests may keep the process busy
)

// Wait returns when two looks in a row find no reply due and no other goroutine running. It can't see what another
// process does between its commands.
func (w *Watcher) Wait() {
	wasIdle, commands := false, 0
	for began := time.Now(); time.Since(began) < maxReplyTime; time.Sleep(lookInterval) {
		isWorking := othersRun() && time.Since(began) < maxWorkTime
		isIdle, sent := !isWorking && !w.expectsReply(), w.CommandsExcept("")
		if isIdle && wasIdle && sent == commands {
			return
		}
		wasIdle, commands = isIdle, sent
	}
}

// WaitForReplies returns when no reply is due on a connection.
func WaitForReplies(conn *tap.Conn) {
	for began := time.Now(); isReplyDue(conn) && time.Since(began) < maxReplyTime; {
		time.Sleep(lookInterval)
	}
}

func (w *Watcher) expectsReply() bool {
	w.mu.Lock()
	conns := slices.Collect(maps.Keys(w.conns))
	w.mu.Unlock() // observers take this lock while they hold their connection's
	return slices.ContainsFunc(conns, func(conn *tap.Conn) bool { return conn.IsReading() && isReplyDue(conn) })
}

func isReplyDue(conn *tap.Conn) bool {
	command, ok := conn.Unanswered()
	return ok && traffic.KindOf(command.Args) != traffic.Blocking && !strings.HasPrefix(command.Name, "WAIT")
}

// othersRun reports whether a goroutine besides the caller runs, or is ready to.
func othersRun() bool {
	samples := []metrics.Sample{
		{Name: "/sched/goroutines/running:goroutines"}, {Name: "/sched/goroutines/runnable:goroutines"},
	}
	metrics.Read(samples)
	return samples[0].Value.Uint64()+samples[1].Value.Uint64() > 1
}
