package lab

import (
	"redislab/lab/say"
	"redislab/lab/view"
)

// The kinds of events. Package [view] lists their fields.
const (
	EventAdvanced, EventDamaged = view.EventAdvanced, view.EventDamaged
	EventExited, EventFault     = view.EventExited, view.EventFault
	EventHealed, EventJoin      = view.EventHealed, view.EventJoin
	EventKilled, EventLeave     = view.EventKilled, view.EventLeave
	EventMeasure, EventMoved    = view.EventMeasure, view.EventMoved
	EventOutage, EventPaused    = view.EventOutage, view.EventPaused
	EventPlan, EventRepaired    = view.EventPlan, view.EventRepaired
	EventResumed, EventSentinel = view.EventResumed, view.EventSentinel
	EventSettling, EventStarted = view.EventSettling, view.EventStarted
	EventTestStep               = view.EventTestStep
	EventStopped, EventWriting  = view.EventStopped, view.EventWriting

	EventDiskLost, EventEndpoint        = view.EventDiskLost, view.EventEndpoint
	EventNotLive, EventRollout          = view.EventNotLive, view.EventRollout
	EventRestartDue, EventRestartFailed = view.EventRestartDue, view.EventRestartFailed

	EventMoveStopped = view.EventMoveStopped
)

// Events returns the latest ten thousand events, oldest first. They are for reading only.
func (l *Lab) Events() []Event { return l.events.Events() }

// Subscribe returns a channel that delivers the events from now on. The channel is closed when cancel is called or the lab closes. A
// reader that falls far behind misses the oldest events: then Seq has a gap.
func (l *Lab) Subscribe() (events <-chan Event, cancel func()) { return l.events.Subscribe() }

// Note adds an event to the stream, such as what a lesson did or saw. node may be "".
func (l *Lab) Note(node, kind, text string, fields map[string]string) {
	l.publishEvent(node, kind, say.Text{En: text}, fields)
}

// NoteText is [Lab.Note] for a text in both languages.
func (l *Lab) NoteText(node, kind string, text say.Text, fields map[string]string) {
	l.publishEvent(node, kind, text, fields)
}

func (l *Lab) publishEvent(node, kind string, text say.Text, fields map[string]string) {
	l.events.Publish(view.NewEvent(l.Clock().Now(), node, kind, text, fields))
}
