package fleet

import (
	"redislab/lab/say"
	"redislab/lab/view"
)

// Events returns the latest ten thousand events, oldest first.
func (fl *Fleet) Events() []view.Event { return fl.Stream.Events() }

// Subscribe returns a channel that delivers the events from now on. The channel is closed when cancel is called or the lab closes. A
// reader that falls far behind misses the oldest events: then Seq has a gap.
func (fl *Fleet) Subscribe() (events <-chan view.Event, cancel func()) { return fl.Stream.Subscribe() }

// Note adds an event to the stream, such as what a lesson did or saw.
func (fl *Fleet) Note(node, kind, text string, fields map[string]string) {
	fl.Publish(node, kind, say.Text{En: text}, fields)
}

// Publish adds an event that happens now. node may be "".
func (fl *Fleet) Publish(node, kind string, text say.Text, fields map[string]string) {
	fl.Stream.Publish(view.NewEvent(fl.Clock().Now(), node, kind, text, fields))
}
