package lab

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/base/output"
	"redislab/lab/internal/clients/idle"
	"redislab/lab/internal/clients/story"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
)

// The environment variables that ask a simulated test for more than its short story.
const (
	logsEnvVar   = "REDISLAB_LOGS"   // if set, a failed test logs the events, the nodes' logs and the data
	recordEnvVar = "REDISLAB_RECORD" // the file to which a test writes its view.Recording, as JSON
)

// testStory follows a simulated test or a sweep's case from the moment when its lab is ready.
type testStory struct {
	transcript *story.Transcript
	activity   *simtime.Activity
	watcher    *idle.Watcher // only in real time
	began      time.Time
	firstSeq   uint64
}

// beginStory starts to record the clients. A search tells its own story, so there only a recording needs this.
func (l *Lab) beginStory(t testing.TB, isSearch bool) {
	file, watcher := os.Getenv(recordEnvVar), idle.Of(t)
	hasStory := l.inBubble() || watcher != nil
	if !hasStory || isSearch && file == "" {
		return
	}
	s := &testStory{activity: simtime.ActivityOf(t), began: l.Clock().Now(), firstSeq: l.events.LastSeq() + 1}
	s.transcript, s.watcher = story.NewTranscript(l.events.LastSeq, l.sweepFaultSeq, s.activity), watcher
	l.story.Store(s)
	if file == "" {
		return
	}
	stopFilming := l.film()
	t.Cleanup(func() {
		recording := view.Recording{Frames: stopFilming(), Events: l.storyEvents(), Story: l.storyLines()}
		if isSearch && !t.Failed() {
			return // the file keeps the last run that failed
		}
		if err := writeRecording(file, recording); err != nil {
			t.Errorf("%s: %v", recordEnvVar, err)
		}
	})
}

// originKey is the context key of the line that has made a dialer.
type originKey struct{}

// dialRecorded is dial for a client. In a test with a story, it records the client's commands.
func (l *Lab) dialRecorded(ctx context.Context, end, addr string) (net.Conn, error) {
	conn, err := l.dial(ctx, end, addr)
	s := l.story.Load()
	if s == nil {
		return conn, err
	}
	if err == nil {
		addr = conn.RemoteAddr().String() // a node has several names
	}
	route, ok := l.routeTo(end, addr)
	if !ok {
		return conn, err
	}
	origin, _ := ctx.Value(originKey{}).(string)
	route.IsLabs = origin == ""
	if err != nil {
		s.transcript.NoteFailedDial(story.Route{Route: route, Origin: origin}, err)
		return nil, err
	}
	tapped := tap.On(conn, route)
	s.transcript.Watch(tapped, origin)
	if s.watcher != nil {
		s.watcher.Add(tapped)
	}
	return tapped, nil
}

// routeTo names a client's connection to a node or the endpoint. It reports false for a server of the test's own.
func (l *Lab) routeTo(end, addr string) (tap.Route, bool) {
	addr = strings.Replace(addr, "localhost:", "127.0.0.1:", 1)
	n := l.Node(l.addresses.NodeIDs()[addr])
	if n == nil {
		return tap.Route{Client: end, Node: endpointName}, addr == l.EndpointAddr()
	}
	return tap.Route{Client: end, Node: n.ID(), ToSentinel: n.spec.Sentinel}, true
}

// noteLateDial remembers a client that dials after Close.
func (l *Lab) noteLateDial(ctx context.Context) {
	if s := l.story.Load(); s != nil {
		origin, _ := ctx.Value(originKey{}).(string)
		s.activity.NoteLateDial(origin)
	}
}

func (l *Lab) storyEvents() []Event {
	firstSeq := l.story.Load().firstSeq
	return lists.Filter(l.Events(), func(e Event) bool { return e.Seq >= firstSeq })
}

func (l *Lab) sweepFaultSeq() uint64 { return story.SweepFault(l.Events()).Seq }

// inSimulatedSweep reports whether advice about simulated time must fit a sweep.
func (l *Lab) inSimulatedSweep() bool {
	s := l.story.Load()
	return s != nil && s.activity.IsSweep()
}

func (l *Lab) storyLines() []view.StoryLine {
	ids := l.addresses.NodeIDs()
	return l.story.Load().transcript.Lines(l.storyEvents(), func(addr string) string { return cmp.Or(ids[addr], addr) })
}

// A recording has a frame for each event, and between them one for each interval.
const (
	frameInterval = 250 * time.Millisecond
	maxFrames     = 1000
)

// film takes views of the lab until the result is called. A long test gets fewer frames per second.
func (l *Lab) film() (stop func() []View) {
	events, unsubscribe := l.Subscribe()
	frames, done := []View{l.freshView()}, make(chan struct{})
	go func() {
		defer close(done)
		for interval, isOpen := frameInterval, true; isOpen; {
			select {
			case _, isOpen = <-events:
			case <-time.After(interval):
			}
			last := frames[len(frames)-1]
			if isOpen && l.events.LastSeq() == last.Seq && l.Clock().Now().Equal(last.At) {
				continue // the last frame shows this event already
			}
			frames = append(frames, l.View(l.ctx))
			if len(frames) == maxFrames {
				pairs := slices.Collect(slices.Chunk(frames, 2))
				frames, interval = lists.Map(pairs, func(pair []View) View { return pair[0] }), 2*interval
			}
		}
	}()
	return func() []View {
		unsubscribe()
		<-done
		return frames
	}
}

// writeRecording replaces a file at once, since the workers of a search all write to it.
func writeRecording(file string, recording view.Recording) error {
	text, err := json.Marshal(recording)
	if err != nil {
		return err
	}
	return output.Replace(file, text, 0)
}
