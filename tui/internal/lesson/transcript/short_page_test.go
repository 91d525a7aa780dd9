package transcript

import (
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/internal/lesson/assertions"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

func checkOf(sentence, seen string) Check {
	result := kit.Result{OK: true, Seen: seen, Trace: kit.Trace{Sources: []kit.Source{kit.FromEvents}}}
	return Check{Name: kit.T(sentence, sentence), Result: assertions.RecordOf(result)}
}

func TestAShortPageFoldsNoMoreThanItMust(t *testing.T) {
	l := logOf("a ")
	l.Add(Command{"> ", "SET k v"})
	l.Reply("OK")
	l.Add(Command{"> ", "INCR k"})
	l.Reply("(error) ERR")
	wantWindow(t, l.Window(frame(4)), "> SET k v|OK|> INCR k|(error) ERR", false) // the learner is still at work
	l.Add(checkOf("it holds", "2 votes"))
	for height, want := range map[int]string{
		7: "a|> SET k v|OK|> INCR k|(error) ERR|✓ it holds|  the lab's events → 2 votes",
		6: "a|> SET k v|OK|> INCR k|(error) ERR|✓ it holds · the lab's events → 2 votes",
		5: "a|> SET k v → OK|> INCR k|(error) ERR|✓ it holds · the lab's events → 2 votes",
		3: "a|> SET k v → OK · > INCR k → (error) ERR|✓ it holds · the lab's events → 2 votes",
		2: "(error) ERR|✓ it holds · the lab's events → 2 votes", // the start is gone anyway
	} {
		wantWindow(t, l.Window(frame(height)), want, false)
	}
}

func TestALaterProofIsLeftOutToSaveAPageTurn(t *testing.T) {
	const first, second = "✓ the first check holds|  the lab's events → 2 votes", "✓ the second check holds"
	const secondProof = "|  the lab's events → 3 votes"
	for height, want := range map[int]string{4: first + "|" + second + secondProof, 3: first + "|" + second} {
		l := New()
		l.Present(l.Add(checkOf("the first check holds", "2 votes"), checkOf("the second check holds", "3 votes")))
		wantWindow(t, l.Window(frame(height)), want, false)
	}
}

func TestAProofMattersMoreThanThePagesStart(t *testing.T) {
	l := logOf("a")
	l.Present(l.Add(checkOf("the first check holds", "2 votes")))
	wantWindow(t, l.Window(frame(3)), "a|✓ the first check holds|  the lab's events → 2 votes", false)
	wantWindow(t, l.Window(frame(2)), "✓ the first check holds|  the lab's events → 2 votes", false)
}

func TestMoreThanTwoProofsAreWorthAPageTurn(t *testing.T) {
	l, check := New(), checkOf("this long check holds", "2 votes")
	l.Present(l.Add(check, check, check))
	wantWindow(t, l.Window(frame(3)), "✓ this long check holds|  the lab's events → 2 votes", true)
}

func TestTheGapAboveTheChecksIsTheLastToGiveWay(t *testing.T) {
	l := logOf("a b")
	l.Add(Gap{}, checkOf("one", "1"))
	l.Add(Gap{}, Message{Text: kit.T("c", "c")})
	l.Present(1)
	wantWindow(t, l.Window(frame(5)), "a|b||✓ one · the lab's events → 1|c", false)
	wantWindow(t, l.Window(frame(4)), "a|b|✓ one · the lab's events → 1|c", false)
}

func TestATightPageFoldsOnlyALongOutput(t *testing.T) {
	for lines, want := range map[int]string{
		20: "> run|step|… 1 of 20 lines; ctrl+o shows all|✓ one · the lab's events → 1",
		5:  "> run|step|step|step",
	} {
		l, f := New(), frame(4)
		f.Width = 36
		command := l.Add(Command{"> ", "run"})
		l.Output(strings.Repeat("step\n", lines))
		l.EndOutput()
		l.Add(checkOf("one", "1"))
		l.Present(command)
		wantWindow(t, l.Window(f), want, lines == 5)
	}
}

func TestAReasonJoinsItsVerdictBeforeAProofIsLeftOut(t *testing.T) {
	const check = "|✓ the first check holds|  the lab's events → 2 votes"
	answer := Answer{Message{Mark: "✓ ", Text: kit.T("Correct.", "")}, Prose{kit.T("Masters vote.", "")}}
	for height, want := range map[int]string{4: "✓ Correct.|Masters vote.", 3: "✓ Correct. · Masters vote."} {
		l, f := New(), frame(height)
		f.Markdown = widget.NewMarkdown(f.Theme)
		l.Present(l.Add(answer, checkOf("the first check holds", "2 votes")))
		wantWindow(t, l.Window(f), want+check, false)
	}
}

func TestOnlyAConfirmedGuessGivesWayToThePagesStart(t *testing.T) {
	const check = "|✓ one · the lab's events → 1"
	for tone, want := range map[Tone]string{Good: "a|It is 2. · Why." + check, Warning: "It is 2.|Why." + check} {
		l, f := logOf("a"), frame(3)
		f.Markdown = widget.NewMarkdown(f.Theme)
		l.Add(Guess{Message{Text: kit.T("You said: 2", "")}})
		answer := Answer{Message{Tone: tone, Text: kit.T("It is 2.", "")}, Prose{kit.T("Why.", "")}}
		l.Present(l.Add(answer, checkOf("one", "1")))
		wantWindow(t, l.Window(f), want, false)
	}
}

func TestFirstProof(t *testing.T) {
	for proofs, want := range map[string]string{
		"a → 1": "a → 1", "a → 1|b → 2": "a → 1", "a|→ 1|  more|b → 2": "a|→ 1|  more", "a → 1|b|→ 2": "a → 1",
	} {
		if got := strings.Join(firstProof(strings.Split(proofs, "|")), "|"); got != want {
			t.Errorf("firstProof(%q) = %q, want %q", proofs, got, want)
		}
	}
}

func TestAShortPageLeavesOutIDsAndLogTimes(t *testing.T) {
	l := New()
	l.Add(Command{"> ", "FORGET " + strings.Repeat("a1", 20)})
	l.Reply(logLine("*", "Loading") + logLine("*", "Done"))
	l.Add(checkOf("it holds", "1"))
	wantWindow(t, l.Window(frame(4)), "> FORGET a1a1a1a1…|… Loading|… Done|✓ it holds · the lab's events → 1", false)
}

func TestAReplyInItsCommandsLineIsRead(t *testing.T) {
	l, f := logOf("a"), frame(2)
	command := l.Add(Command{"> ", "GET k"})
	l.Reply("(nil)")
	l.Add(checkOf("one", "1"), checkOf("two", "2"))
	l.Present(command)
	wantWindow(t, l.Window(f), "> GET k → (nil)|✓ one · the lab's events → 1", true)
	l.Window(f).ReadOn()
	wantWindow(t, l.Window(f), "✓ one · the lab's events → 1|✓ two · the lab's events → 2", false)
}

func TestAFoldedListOfNodesKeepsIDsAndSlotsForATask(t *testing.T) {
	id, style := strings.Repeat("ab", 20), Style{Theme: golden.PlainTheme(), Width: 78, ReplyRows: 6, KeepsIDs: true}
	line := id + " 127.0.0.1:18681@28681 myself,master - 0 1700000000000 1 connected 0-865 867-5460\n"
	l := New()
	l.Reply(strings.Repeat(line, 6))
	if got, want := l.Entry(1).Lines(style)[0], id+" :18681 myself,master 0-865 867-5460"; got != want {
		t.Errorf("the first row is %q, want %q", got, want)
	}
}
