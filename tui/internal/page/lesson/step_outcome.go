package lesson

import (
	"time"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/transcript"
	"redislab/tui/internal/ui/i18n"
)

// replyReadingTime is how long the checks must have taken for the outcome to push the last reply off the screen.
const replyReadingTime = 3 * time.Second

// writeOutcome adds the result of the step that has passed: the answer and its reason, and then the checks.
func (m *stepText) writeOutcome() {
	entries, step, results := m.current(), m.Current(), m.Results(m.Index())
	if len(step.Roles) == 0 { // otherwise they are those of the next step by now
		m.refreshProse()
	}
	m.writeLastMessages()
	m.addGap()
	from := m.outcomeStart()
	if answer := m.Answer(); answer != nil {
		m.log.Add(transcript.Answer{Verdict: m.verdict(*answer), Reason: m.prose(step.Question.Explain)})
		m.log.Add(transcript.Gap{})
	}
	if step.Ending.En != "" {
		m.log.Add(m.prose(step.Ending), transcript.Gap{})
	}
	for i, c := range step.Checks[:min(len(step.Checks), len(results))] {
		m.log.Add(transcript.Check{Name: m.expand(c.Name), Result: results[i]})
	}
	m.writeMeasures()
	if m.IsFinished() {
		m.writeLessonEnd()
	}
	m.log.Present(from)
	if entries.reply != 0 { // the answer may be about any of the replies
		m.log.KeepInView(entries.firstCommand)
	}
}

// outcomeStart returns the entry from which the learner has yet to read, just before the outcome is added.
func (m *stepText) outcomeStart() transcript.ID {
	entries := m.current()
	var waited time.Duration
	for _, r := range m.Results(m.Index()) {
		waited += r.Took
	}
	switch {
	case entries.reply != 0 && entries.messages.ofTurn != 0: // the messages may have pushed the reply away
		return min(entries.reply, entries.messages.ofTurn)
	case entries.reply != 0 && waited < replyReadingTime:
		return entries.reply
	case m.log.IsUnread(entries.prose) && m.Elapsed() < replyReadingTime: // the goal was reached beforehand
		return entries.heading + 1
	case entries.messages.ofTurn != 0:
		return entries.messages.ofTurn
	}
	return m.log.Next()
}

// verdict compares the prediction with what has happened.
func (m *stepText) verdict(o kit.Outcome) transcript.Message {
	answer := m.inline(m.Current().Question.Choices[o.Correct].Text)
	if o.Right {
		return transcript.Message{Tone: transcript.Good, Mark: "✓ ", Text: i18n.Format(i18n.PredictionRight, answer)}
	}
	return transcript.Message{Tone: transcript.Warning, Mark: "✗ ", Text: i18n.Format(i18n.PredictionMissed, answer)}
}

func (m *stepText) writeMeasures() {
	if m.hasLoadProgram() { // its figures have a panel
		return
	}
	for _, x := range m.run.session.Measures() {
		if x.Step == m.Current().Name {
			m.log.Add(transcript.Message{Mark: "• ", Text: i18n.Format(i18n.MeasureFmt, x.Name, x.Value)})
		}
	}
}

func (m *stepText) writeLessonEnd() {
	if m.Current().IsTask {
		m.log.Add(transcript.Gap{}, transcript.Message{Tone: transcript.Good, Mark: "✓ ", Text: m.TaskVerdict()})
		return
	}
	if m.Lesson().Shown {
		m.say(transcript.Good, i18n.DemoDone)
		return
	}
	if m.run.visit.Course.IsDocument || m.run.visit.Course.IsScene { // something else follows
		return
	}
	text := i18n.LessonDone
	if right, all := m.PredictionScore(); all > 0 {
		text = i18n.Format(i18n.LessonDoneWithScore, right, all)
	}
	m.log.Add(transcript.Gap{}, transcript.Message{Tone: transcript.Good, Mark: "✓ ", Text: text})
	if !m.Lesson().Challenge {
		return
	}
	for _, line := range m.Score() {
		m.say(transcript.Plain, line)
	}
}
