package shop

import (
	"context"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/sweep"
)

func TestJobs(t *testing.T) {
	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		ctx, sent := t.Context(), new(sentMails)
		mustDo(t, l.Master(t), "RPUSH", "mails", "ann", "bob", "cat")
		crashWhileSending(t, l, "worker-1")
		killAndReplaceMaster(t, l)

		note(l, "worker-10 starts, and is slow to send its mail")
		go OpenMailer(labEnv(t, l, "client-b")).Work(ctx, "worker-10", func(mail string) {
			sent.add(mail)
			<-ctx.Done() // this worker is slow, but alive
		})
		time.Sleep(time.Second)
		note(l, "worker-1 starts again")
		go OpenMailer(labEnv(t, l, "client-shop")).Work(ctx, "worker-1", sent.add)
		time.Sleep(65 * time.Second)
		sent.expect(t, "worker-1 has crashed while sending, and restarted", 0)
	})

	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		master, sent := l.Master(t), new(sentMails)
		mustDo(t, master, "RPUSH", "mails", "ann")
		workOnce := func(meanwhile func()) { // the shutdown begins in the middle of a mail
			t.Helper()
			ctx, stop := context.WithTimeout(t.Context(), time.Minute)
			defer stop()
			note(l, "worker-1 starts")
			_ = returnsWithin(t, 62*time.Second, "at a shutdown, Work", func() error {
				OpenMailer(labEnv(t, l, "client-shop")).Work(ctx, "worker-1", func(mail string) {
					sent.add(mail)
					note(l, "the shop shuts down, and ctx ends, while worker-1 sends the mail to %s", mail)
					stop()
					meanwhile()
				})
				return nil
			})
		}
		workOnce(func() { time.Sleep(31 * time.Second) })
		mustDo(t, master, "RPUSH", "mails", "bob")
		workOnce(func() {})
		mustDo(t, master, "RPUSH", "mails", "cat")
		workOnce(func() { refuseWrites(t, l, master) })
		sent.expect(t, "worker-1 has shut down cleanly after each mail", 0)
	})

	withLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab) {
		master, sent := l.Master(t), new(sentMails)
		mustDo(t, master, "RPUSH", "mails", "ann", "bob", "cat")
		beginOutage := sync.OnceFunc(func() { time.AfterFunc(longestWait(), refuseWrites(t, l, master)) })
		go OpenMailer(labEnv(t, l, "client-shop")).Work(t.Context(), "worker-1", func(mail string) {
			sent.add(mail)
			beginOutage()
		})
		time.Sleep(longestWait() + 61*time.Second)
		sent.expect(t, "Redis has refused writes for a long time, without a crash", 0)
	})

	sweepLab(t, sentinelLab(), func(t *testing.T, l *lab.Lab, c *sweep.Case) {
		sent := new(sentMails)
		mustDo(t, l.Master(t), "RPUSH", "mails", "ann", "bob", "cat")
		crashWhileSending(t, l, "worker-1")
		work := func(ctx context.Context, env Env) error { // until all mails are out
			working, stop := context.WithTimeout(ctx, 90*time.Second)
			defer stop()
			OpenMailer(env).Work(working, "worker-1", func(mail string) {
				if ctx.Err() == nil { // a dead worker sends nothing
					sent.add(mail)
				}
				if sent.hasAll() {
					stop()
				}
			})
			return nil
		}
		_ = c.Run(func(ctx context.Context) error { return work(ctx, sweptEnv(t, l, c)) })
		if !c.ClientDied() {
			sent.expect(t, "worker-1 has run for up to 90s without a crash", 0)
			sent.expectOrder(t)
			return
		}
		if !sent.hasAll() {
			_ = work(t.Context(), labEnv(t, l, "client-b"))
		}
		sent.expect(t, "worker-1 has crashed again, and restarted", 1)
		sent.expectOrder(t)
	})
}

// crashWhileSending starts a worker whose machine dies before its first mail is out.
func crashWhileSending(t *testing.T, l *lab.Lab, name string) {
	t.Helper()
	crashed := make(chan error, 10)
	go OpenMailer(labEnv(t, l, "client-crashing")).Work(t.Context(), name, func(mail string) {
		note(l, "%s crashes before the mail to %s is out", name, mail)
		crashed <- l.Cut("client-crashing", "*")
		<-t.Context().Done()
		runtime.Goexit()
	})
	noError(t, "crashing", returnsWithin(t, time.Minute, "the wait for a mail", func() error { return <-crashed }))
}

// sentMails records the mails to ann, bob and cat.
type sentMails struct {
	mu    sync.Mutex
	mails []string
}

func (s *sentMails) add(mail string) {
	s.mu.Lock()
	s.mails = append(s.mails, mail)
	s.mu.Unlock()
	time.Sleep(50 * time.Millisecond) // sending takes time
}

func (s *sentMails) sorted() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Sorted(slices.Values(s.mails))
}

func (s *sentMails) hasAll() bool {
	return slices.Equal(slices.Compact(s.sorted()), []string{"ann", "bob", "cat"})
}

func (s *sentMails) expect(t *testing.T, story string, maxRepeats int) {
	t.Helper()
	got := s.sorted()
	if !s.hasAll() || len(got) > 3+maxRepeats {
		first := got[:min(len(got), 8)]
		t.Fatalf("%s. %d mails went to %q, want one each to ann, bob and cat", story, len(got), first)
	}
}

func (s *sentMails) expectOrder(t *testing.T) {
	t.Helper()
	s.mu.Lock()
	defer s.mu.Unlock()
	if !slices.IsSorted(s.mails) {
		t.Fatalf("the list's order is ann, bob, cat, but the only worker has sent %q", s.mails)
	}
}
