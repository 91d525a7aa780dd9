package lesson

import (
	"sync"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab/view"
)

// inboxBatch is what has arrived since the page last looked.
type inboxBatch struct {
	progress  []kit.Progress
	hasEvents bool // the events themselves come with the next view
}

// inbox collects progress and notices events. It never blocks their senders.
type inbox struct {
	mu     sync.Mutex
	batch  inboxBatch
	signal chan struct{}
}

func newInbox() *inbox { return &inbox{signal: make(chan struct{}, 1)} }

func (b *inbox) addProgress(p kit.Progress) {
	b.update(func() { b.batch.progress = append(b.batch.progress, p) })
}

func (b *inbox) watchEvents(events <-chan view.Event) {
	for range events {
		b.update(func() { b.batch.hasEvents = true })
	}
}

// update changes the batch and wakes its reader.
func (b *inbox) update(change func()) {
	b.mu.Lock()
	change()
	b.mu.Unlock()
	select {
	case b.signal <- struct{}{}:
	default:
	}
}

func (b *inbox) drain() inboxBatch {
	b.mu.Lock()
	defer b.mu.Unlock()
	out := b.batch
	b.batch = inboxBatch{}
	return out
}

// waitForInbox waits for the next batch. It first lets a burst of events gather, because each batch with events costs a view.
func (r *labRun) waitForInbox() tea.Cmd {
	gen, in, ctx := r.sessionToken, r.inbox, r.ctx
	return r.common.WrapWaitingCmd(func() tea.Msg {
		select {
		case <-time.After(minViewInterval):
		case <-ctx.Done():
		}
		select {
		case <-in.signal:
			return sessionMsg{gen, inboxMsg{}}
		case <-ctx.Done():
			return nil
		}
	})
}
