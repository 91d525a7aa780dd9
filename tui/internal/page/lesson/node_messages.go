package lesson

import (
	"fmt"
	"slices"

	"redislab/exercises/kit"
	"redislab/lab/message"
	"redislab/tui/internal/lesson/step"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// listener is a Session that hears what its nodes send each other.
type listener interface{ Messages() kit.HeardMessages }

// shownMessages is what the transcript has of the nodes' messages in a step or a playground.
type shownMessages struct {
	entries []transcript.ID // one for each of the step's lines
	ofTurn  transcript.ID   // the first since the learner's last command; 0 for none

	all *allMessages // nil unless a playground shows them
}

// allMessages is a playground's subscription.
type allMessages struct {
	log                  message.Log
	stop                 func()
	heartbeats, unlisted int
}

// updateMessages adds the messages that have come with a new view. They wait for the reply of the command that has
// caused them, and for the picture during an election.
func (m *Model) updateMessages() {
	switch {
	case m.console.Busy() || m.step.Work() == step.LabCommand:
	case m.step.text.current().messages.all != nil:
		if !m.stage.replay.holdsLab() {
			m.step.text.writeAllMessages()
		}
	case !m.step.IsPassed() && len(m.step.Current().Messages) > 0:
		m.DrainInbox() // the lab's typed lines come first; its request for a view would lead here again at once
		lines := m.step.text.heardMessages().Lines
		ahead := slices.IndexFunc(lines, m.stage.isAheadOfPicture)
		if ahead >= 0 {
			lines = lines[:ahead]
		}
		m.step.text.writeMessages(lines)
	}
}

// isAheadOfPicture reports whether a message would tell what the stage has yet to show.
func (m *stageModel) isAheadOfPicture(l message.Line) bool {
	if !m.replay.holdsLab() {
		return l.At.After(m.seen.view.At)
	}
	later := m.replay.latest.Beats[min(m.replay.frameIndex+1, len(m.replay.latest.Beats)):]
	return l.At.After(m.seen.view.At) || len(later) > 0 && !l.At.Before(later[0].At)
}

func (m *stepText) heardMessages() kit.HeardMessages {
	if s, ok := m.run.session.(listener); ok {
		return s.Messages()
	}
	return kit.HeardMessages{}
}

// writeMessages brings the transcript up to date with the step's lines so far.
func (m *stepText) writeMessages(lines message.Lines) {
	shown := &m.current().messages
	for i, line := range lines {
		entry := transcript.NodeMessage{Line: line}
		if i < len(shown.entries) {
			m.log.Set(shown.entries[i], entry) // it may have more receivers
			continue
		}
		id := m.log.Add(entry)
		m.log.PresentToo(id)
		shown.entries = append(shown.entries, id)
		if shown.ofTurn == 0 {
			shown.ofTurn = id
		}
	}
}

// writeLastMessages completes the messages of a step that has passed.
func (m *stepText) writeLastMessages() {
	heard := m.heardMessages()
	m.writeMessages(slices.Concat(heard.Lines, heard.Rest()))
}

// toggleAllMessages shows or hides everything that a playground's nodes send each other.
func (m *stepModel) toggleAllMessages() {
	shown, l := &m.text.current().messages, m.run.lab()
	switch {
	case shown.all != nil:
		shown.all.stop()
		shown.all = nil
		m.text.say(transcript.Quiet, i18n.MessagesHidden)
	case l == nil || !m.IsPlaying():
		m.notice.say(i18n.NotPossibleNow)
	default:
		all := new(allMessages)
		stop, err := l.HearMessages(&all.log)
		m.feed(step.Failed{Err: err})
		if err == nil {
			all.stop, shown.all = stop, all
			m.text.say(transcript.Quiet, i18n.MessagesShown)
		}
	}
	m.text.log.Follow()
}

func (m *stepText) writeAllMessages() {
	all := m.current().messages.all
	batch := all.log.Take()
	all.heartbeats += batch.Heartbeats
	all.unlisted += batch.Unlisted
	for _, line := range batch.Lines {
		m.log.Add(transcript.NodeMessage{Line: line})
	}
}

// counts says how many messages weren't listed.
func (a *allMessages) counts(lang kit.Lang) string {
	return fmt.Sprintf(i18n.MessageCounts.In(lang), a.heartbeats, a.unlisted)
}
