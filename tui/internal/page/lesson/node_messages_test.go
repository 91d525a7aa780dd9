package lesson_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/inproc"
)

// wantMessagesSeen fails if one of the step's messages has scrolled past the learner.
func (l *learner) wantMessagesSeen(screens string) {
	for _, line := range l.session.Messages().Lines {
		if !strings.Contains(screens, compact(line.Content().In(l.lang), line.Remark(l.lang))) {
			l.failf("the message %q wasn't on the screen in full", line)
		}
	}
}

func TestAPlaygroundShowsMessagesOnRequest(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		h := habits{mode: kit.Do, width: 80, height: 40, lang: kit.En}
		l := startLearner(t, play.On(lab.OneToMany(2), lab.Scenario{}), nil, h, inproc.Sim())
		l.watch(10 * time.Second)
		for i, line := range []string{"set before 1", "set during 1", "set after 1"} {
			l.press(append(strings.Split(line, ""), "enter")...)
			l.watch(5 * time.Second)
			screen, want := l.m.View(), i == 1
			isListed := strings.Contains(screen, "node-2,3 ← node-1  "+line)
			isCounted := regexp.MustCompile(`heartbeats [1-9]`).MatchString(screen)
			if isListed != want || isCounted != want || strings.Contains(screen, "REPLCONF") {
				l.failf("%s: listed %t, heartbeats counted %t, want %t", line, isListed, isCounted, want)
			}
			l.press("/", "n")
		}
	})
}
