package clients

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
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/runtime/simtime"
	"redislab/lab/view"
)

// recordEnvVar names the file to which a simulated test writes its view.Recording, as JSON.
const recordEnvVar = "REDISLAB_RECORD"

// BeginStory starts to record the clients. A search tells its own story, so there only a recording needs this.
func (p *Part) BeginStory(t testing.TB, isSearch bool) {
	file, watcher := os.Getenv(recordEnvVar), idle.Of(t)
	hasStory := p.fleet.InBubble() || watcher != nil
	if !hasStory || isSearch && file == "" {
		return
	}
	s := &testStory{activity: simtime.ActivityOf(t), began: p.fleet.Clock().Now(), firstSeq: p.fleet.Stream.LastSeq() + 1}
	s.transcript, s.watcher = story.NewTranscript(p.fleet.Stream.LastSeq, p.SweepFaultSeq, s.activity), watcher
	p.story.Store(s)
	if file == "" {
		return
	}
	stopFilming := p.film()
	t.Cleanup(func() {
		recording := view.Recording{Frames: stopFilming(), Events: p.storyEvents(), Story: p.StoryLines()}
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
func (p *Part) dialRecorded(ctx context.Context, end, addr string) (net.Conn, error) {
	conn, err := p.dialWithTLS(ctx, end, addr)
	s := p.story.Load()
	if s == nil {
		return conn, err
	}
	if err == nil {
		addr = conn.RemoteAddr().String() // a node has several names
	}
	route, ok := p.routeTo(end, addr)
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
func (p *Part) routeTo(end, addr string) (tap.Route, bool) {
	addr = strings.Replace(addr, "localhost:", "127.0.0.1:", 1)
	n := p.fleet.Node(p.fleet.Addresses.NodeIDs()[addr])
	if n == nil {
		return tap.Route{Client: end, Node: faults.EndpointName}, addr == p.faults.EndpointAddr()
	}
	return tap.Route{Client: end, Node: n.ID(), ToSentinel: n.Spec().Sentinel}, true
}

// noteLateDial remembers a client that dials after Close.
func (p *Part) noteLateDial(ctx context.Context) {
	if s := p.story.Load(); s != nil {
		origin, _ := ctx.Value(originKey{}).(string)
		s.activity.NoteLateDial(origin)
	}
}

func (p *Part) storyEvents() []view.Event {
	firstSeq := p.story.Load().firstSeq
	return lists.Filter(p.fleet.Events(), func(e view.Event) bool { return e.Seq >= firstSeq })
}

// SweepFaultSeq returns the number of the event of a sweep's fault, or 0.
func (p *Part) SweepFaultSeq() uint64 { return story.SweepFault(p.fleet.Events()).Seq }

// InSimulatedSweep reports whether advice about simulated time must fit a sweep.
func (p *Part) InSimulatedSweep() bool {
	s := p.story.Load()
	return s != nil && s.activity.IsSweep()
}

// StoryLines returns the test's story so far. The lab must have one.
func (p *Part) StoryLines() []view.StoryLine {
	ids := p.fleet.Addresses.NodeIDs()
	return p.story.Load().transcript.Lines(p.storyEvents(), func(addr string) string { return cmp.Or(ids[addr], addr) })
}

// A recording has a frame for each event, and between them one for each interval.
const (
	frameInterval = 250 * time.Millisecond
	maxFrames     = 1000
)

// film takes views of the lab until the result is called. A long test gets fewer frames per second.
func (p *Part) film() (stop func() []view.View) {
	events, unsubscribe := p.fleet.Subscribe()
	frames, done := []view.View{p.fleet.FreshView()}, make(chan struct{})
	go func() {
		defer close(done)
		for interval, isOpen := frameInterval, true; isOpen; {
			select {
			case _, isOpen = <-events:
			case <-time.After(interval):
			}
			last := frames[len(frames)-1]
			if isOpen && p.fleet.Stream.LastSeq() == last.Seq && p.fleet.Clock().Now().Equal(last.At) {
				continue // the last frame shows this event already
			}
			frames = append(frames, p.fleet.View(p.fleet.Ctx))
			if len(frames) == maxFrames {
				pairs := slices.Collect(slices.Chunk(frames, 2))
				frames, interval = lists.Map(pairs, func(pair []view.View) view.View { return pair[0] }), 2*interval
			}
		}
	}()
	return func() []view.View {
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

// StoryBegan returns when the story of a test began. It reports false if the lab has none.
func (p *Part) StoryBegan() (time.Time, bool) {
	if s := p.story.Load(); s != nil {
		return s.began, true
	}
	return time.Time{}, false
}
