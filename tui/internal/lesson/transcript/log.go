// Package transcript keeps what a lesson has said and what the learner has typed, and draws the part that is on the
// screen. Memory is bounded, and a frame lays out only entries that are visible and have changed.
//
//	log := transcript.New()
//	log.Add(transcript.Command{Prompt: "node-1> ", Line: "GET k"})
//	log.Reply("(nil)")
//	lines := log.Window(transcript.Frame{Style: style, Height: 10}).Lines
package transcript

import (
	"redislab/exercises/kit"
	"redislab/tui/internal/ui/widget"
)

// Style is all that an entry's lines depend on.
type Style struct {
	Theme       *widget.Theme
	Markdown    *widget.Markdown
	Lang        kit.Lang
	Width       int
	ReplyRows   int  // a longer reply is folded
	FoldsStarts bool // and so is the log of a server that has started well
	KeepsIDs    bool // the learner may have to copy one
}

// Entry is a part of a transcript.
type Entry interface {
	Lines(Style) []string
	size() int // in bytes, roughly
}

// ID identifies an entry. Later entries have higher IDs.
type ID int

// The oldest entries are dropped beyond these limits.
const (
	maxEntries = 2000
	maxBytes   = 1 << 20
)

// item is an entry with its latest layouts.
type item struct {
	entry Entry
	size  int
	full  layout
	short shortLayouts
}

// shortLayouts has a layout for each level of folding: see Log.shortLayout.
type shortLayouts [foldsLaterProofs + 1]layout

type layout struct {
	style    Style
	lines    []string
	hasReply bool // a command's lines include its reply
}

// Log is a transcript, and the reader's place in it.
type Log struct {
	items   []item
	first   ID // of items[0]
	size    int
	subject []string // see SetSubject
	reader  reader

	lastCheck ID
}

// New returns an empty transcript.
func New() *Log { return &Log{first: 1, reader: reader{top: theEnd}} }

// Next returns the ID that the next entry will get. No entry has the ID 0.
func (l *Log) Next() ID { return l.first + ID(len(l.items)) }

// Add appends entries, and returns the ID of the first.
func (l *Log) Add(entries ...Entry) ID {
	first := l.Next()
	for _, e := range entries {
		l.items = append(l.items, item{})
		l.Set(l.Next()-1, e)
	}
	return first
}

// Set replaces an entry, unless it has been dropped.
func (l *Log) Set(id ID, e Entry) {
	it := l.item(id)
	if it == nil {
		return
	}
	l.size += e.size() - it.size
	*it = item{entry: e, size: e.size()}
	switch e.(type) {
	case Check:
		l.lastCheck = max(l.lastCheck, id)
	case reply:
		if command := l.item(id - 1); command != nil {
			command.short = shortLayouts{}
		}
	}
	for len(l.items) > maxEntries || l.size > maxBytes && len(l.items) > 1 {
		l.size -= l.items[0].size
		l.items[0] = item{}
		l.items = l.items[1:]
		l.first++
	}
}

// Entry returns the entry with an ID, or nil.
func (l *Log) Entry(id ID) Entry {
	if it := l.item(id); it != nil {
		return it.entry
	}
	return nil
}

func (l *Log) item(id ID) *item {
	if id < l.first || id >= l.Next() {
		return nil
	}
	return &l.items[id-l.first]
}

// linesOf returns the lines of an entry. The frame's ending counts as the entry after the last one.
func (l *Log) linesOf(id ID, f Frame) []string {
	it := l.item(id)
	if it == nil {
		return f.Ending
	}
	if lines, ok := l.foldedLines(id, f); ok {
		return lines
	}
	if it.full.style != f.Style {
		it.full = layout{style: f.Style, lines: it.entry.Lines(f.Style)}
	}
	return it.full.lines
}
