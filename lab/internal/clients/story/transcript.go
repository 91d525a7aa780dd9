// Package story tells what happened in a simulated test: the faults, the clients' commands, where they went and what
// they got.
//
//	transcript := story.NewTranscript(lastSeq, focusSeq, activity)
//	transcript.Watch(tapped, "shop_test.go:12")
//	fmt.Print(story.Short(transcript.Lines(events, nameAt), began, story.Focus{}))
package story

import (
	"errors"
	"net"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/say"
)

// maxExchanges is how many of the latest commands a transcript keeps at least.
const maxExchanges = 2000

// Route names the ends of a connection.
type Route struct {
	tap.Route
	Origin string // where the test made the client's dialer, as "file.go:12"; "" for the lab's own clients
}

// exchange is a command with its result, or a failed attempt to connect.
type exchange struct {
	Route
	conn     int // the connection's number
	sentAt   time.Time
	seq      uint64 // of the last event before it
	name     string // in upper case
	action   string // see adminAction
	text     string // as it is typed, shortened
	key      string
	isHidden bool // libraries send it by themselves

	endedAt time.Time // zero while it waits
	result  say.Text
	failure string // the kind of failure, such as "READONLY"; "" if it worked
}

// Transcript records the commands of a lab's clients. It is safe for concurrent use.
type Transcript struct {
	focusSeq func() uint64
	lastSeq  func() uint64
	activity *simtime.Activity

	mu        sync.Mutex
	exchanges []*exchange
	conns     int
	hasOwn    bool // a client of the test's own has dialled
}

// NewTranscript returns an empty transcript. lastSeq returns the number of the lab's latest event, and focusSeq that of
// the [Focus]. activity may be nil.
func NewTranscript(lastSeq, focusSeq func() uint64, activity *simtime.Activity) *Transcript {
	return &Transcript{lastSeq: lastSeq, focusSeq: focusSeq, activity: activity}
}

// Watch records the traffic of a connection. origin is as in [Route].
func (t *Transcript) Watch(tapped *tap.Conn, origin string) {
	r := Route{tapped.Route, origin}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.noteClient(r)
	if !r.ToSentinel && (r.Origin != "" || !t.hasOwn) {
		t.conns++
	}
	c := &conn{route: r, number: t.conns, transcript: t}
	tapped.Observe(c.observer())
}

// NoteFailedDial records that a client could not connect.
func (t *Transcript) NoteFailedDial(r Route, err error) {
	var opErr *net.OpError
	if errors.As(err, &opErr) {
		err = opErr.Err
	}
	e := &exchange{Route: r, sentAt: time.Now(), seq: t.lastSeq(), name: dialName, text: dialName}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.noteClient(r)
	t.add(e)
	reason := strings.TrimPrefix(err.Error(), "connect: ")
	t.fail(e, reason, say.Text{En: reason})
}

// noteClient forgets the lab's own clients once the test uses one of its own: the story is about that one.
func (t *Transcript) noteClient(r Route) {
	if r.Origin != "" && !t.hasOwn {
		t.hasOwn, t.exchanges, t.conns = true, nil, 0
	}
}

func (t *Transcript) add(e *exchange) {
	if e.isHidden || t.hasOwn && e.Origin == "" {
		return
	}
	if len(t.exchanges) == 2*maxExchanges {
		t.exchanges = slices.Concat(t.aroundFocus(t.exchanges[:maxExchanges]), t.exchanges[maxExchanges:])
	}
	t.exchanges = append(t.exchanges, e)
}

// focusExchanges is how many commands a transcript keeps on each side of its focus, however many follow.
const focusExchanges = 100

func (t *Transcript) aroundFocus(old []*exchange) []*exchange {
	seq := t.focusSeq()
	if seq == 0 {
		return nil
	}
	at := sort.Search(len(old), func(i int) bool { return old[i].seq >= seq })
	return old[max(0, at-focusExchanges):min(len(old), at+focusExchanges)]
}

func (t *Transcript) succeed(e *exchange, reply string) {
	e.endedAt, e.result = time.Now(), say.Text{En: reply}
	if !e.isHidden && e.name != "ASKING" { // ASKING also succeeds in an endless loop of redirects
		t.activity.NoteSuccess()
	}
}

func (t *Transcript) fail(e *exchange, kind string, result say.Text) {
	e.endedAt, e.result, e.failure = time.Now(), result, kind
	if !e.isHidden {
		t.activity.NoteFailure(e.text + " → " + e.Node + ": " + result.En)
	}
}
