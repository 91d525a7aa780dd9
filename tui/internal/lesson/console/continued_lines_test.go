package console

import (
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/tui/internal/ui/i18n"
)

// heldModel returns a console in which all entered commands wait.
func heldModel() Model {
	m := testModel(nil)
	m.SetGate(func(kit.Cmd) bool { return false })
	return m
}

func pasteKey(text string) tea.KeyMsg {
	return tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(text), Paste: true}
}

// typeLines types a text, as a terminal without bracketed paste does.
func typeLines(m Model, text string) Model {
	for _, r := range text {
		switch r {
		case '\n':
			m, _ = m.Update(enterKey)
		case '\t':
			m.Complete()
		default:
			m, _ = m.Update(textKey(string(r)))
		}
	}
	return m
}

func TestLinesOfOneCommandAreJoined(t *testing.T) {
	// In these texts, ↵ is a line break. Each is followed by a PING, which must stay a command of its own.
	for text, want := range map[string][]string{
		`redis-cli -p node-2 \↵  set a 1`:             {"redis-cli -p node-2 set a 1"},
		"redis-cli \\↵\t-p node-2 \\  ↵\tset a\\↵  1": {"redis-cli -p node-2 set a 1"},
		`@node-2 \↵set a hel\↵lo`:                     {"@node-2 set a hello"},
		`set a 1 \↵`:                                  {"set a 1"},
		`set a b\\`:                                   {`set a b\\`},
		`set a b\\\↵c`:                                {`set a b\\c`},
		`set a "b\↵ c"`:                               {`set a "b c"`},
		`set a "b\\"`:                                 {`set a "b\\"`},
		`redis-cli set a 'b\↵c'`:                      {`redis-cli set a 'b\↵c'`},
		`redis-cli set a 'b\'`:                        {`redis-cli set a 'b\'`},
		`set a 'b\'↵c'`:                               {`set a 'b\'↵c'`},
		`eval "↵  -- it's one↵↵  return 1" 0`:         {`eval "↵  -- it's one↵↵  return 1" 0`},
		`set name O'Brien`:                            {"set name O'Brien"},
		`set a #"b↵c"`:                                {`set a #"b`, `c"`}, // invalid twice, as in redis-cli
		`# the "first node`:                           {`# the "first node`},
		`redis-cli ping # it's up \`:                  {`redis-cli ping # it's up \`},
		`# redis-cli -p node-2 \↵> set a 1`:           {"# redis-cli -p node-2 set a 1"},
		`# docker exec x \↵redis-cli flushall`:        {"# docker exec x redis-cli flushall"},
		`$ redis-cli -p node-2 \↵> set a "1↵> 2"`:     {`$ redis-cli -p node-2 set a "1↵2"`},
		`$ echo a \↵>> node-1/redis.conf`:             {"$ echo a >> node-1/redis.conf"},
		`echo a \↵> node-1/redis.conf`:                {"echo a > node-1/redis.conf"},
		`echo yes | # agree↵redis-cli -p node-2`:      {"echo yes |  redis-cli -p node-2"},
		`redis-cli ping &&↵redis-cli flushall`:        {"redis-cli ping && redis-cli flushall"},
		`for i in 1 2↵do↵  redis-cli incr a↵done`:     {"for i in 1 2; do redis-cli incr a; done"},
		`while true; do↵redis-cli incr a↵done`:        {"while true; do redis-cli incr a; done"},
		`redis-cli -p node-2 <<EOF↵set a 1↵EOF`:       {"redis-cli -p node-2 <<EOF; set a 1; EOF"},
		`docker exec -i x sh <<'E'↵del a'↵E`:          {"docker exec -i x sh <<'E'; del a'↵E"},
	} {
		want = append(want, "PING")
		check := func(how string, m Model) {
			got := strings.ReplaceAll(strings.Join(m.Waiting(), "¦"), "\n", "↵")
			if got != strings.Join(want, "¦") || !m.Empty() {
				t.Errorf("%s, %s: entered %s and left %q, want %q", text, how, got, m.Line(), want)
			}
		}
		withBreaks := func(end string) string { return strings.ReplaceAll(text+"↵PING↵", "↵", end) }
		for name, end := range map[string]string{"LF": "\n", "CRLF": "\r\n", "CR": "\r"} {
			m, _ := heldModel().Update(pasteKey(withBreaks(end)))
			check("pasted with "+name, m)
		}
		check("typed", typeLines(heldModel(), withBreaks("\n")))
		m := heldModel()
		for line := range strings.Lines(withBreaks("\n")) {
			m, _ = m.Update(pasteKey(line))
		}
		check("pasted line by line", m)
	}
}

func TestUnfinishedCommandWaits(t *testing.T) {
	for _, text := range []string{"del a \\\n", "eval \"\nflushall\n\nping\n", "redis-cli <<EOF\nflushall\n"} {
		m, _ := heldModel().Update(pasteKey(text))
		view := m.View(plainTheme(), 80, nil)
		if len(m.Waiting()) > 0 || m.Empty() || !strings.Contains(view[m.Height()-1], "not sent yet") {
			t.Errorf("%q: entered %q and shows %q, want only a hint", text, m.Waiting(), view)
		}
		m.SetLine("")
		if got := typeLines(m, "PING\n").Waiting(); !slices.Equal(got, []string{"PING"}) {
			t.Errorf("%q: entered %q after it was dropped, want PING", text, got)
		}
	}
}

func TestCommandWithTooManyLinesIsRefusedWhole(t *testing.T) {
	text := "PING\ndel \\\n" + strings.Repeat("a \\\n", maxCommandLines) + "flushall\n"
	m, _ := heldModel().Update(pasteKey(text))
	if len(m.Waiting()) > 0 || !m.Empty() || m.lastOutputLine() != i18n.ConsolePasteTooLong.En {
		t.Errorf("pasted: entered %q and printed %q, want only the refusal", m.Waiting(), m.outputLines())
	}
	if got := typeLines(m, text).Waiting(); !slices.Equal(got, []string{"PING"}) {
		t.Errorf("typed: entered %q, want only PING", got)
	}
}

func TestJoinedCommandsInALab(t *testing.T) {
	inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
		c := newLabConsole(t, l)
		want := func(what, output string) {
			t.Helper()
			c.waitUntil(func() bool { return !c.Busy() })
			if !strings.Contains(c.text(), output) {
				t.Errorf("%q printed %q, want %q", what, c.text(), output)
			}
			c.clear()
		}
		for _, step := range [][2]string{
			{"redis-cli -p node-2 \\\n  set a 1", "READONLY"},
			{"redis-cli -p node-2 <<EOF\nset a 1\nEOF", `"<" doesn't work here`},
			{"redis-cli -n 0 eval \"\nredis.call('set', 'a', 1)\" 0", "Nothing was run"},
			{"for i in 1 2; do\n  redis-cli incr n\ndone", "2"},
			{"get a", "(nil)"},
			{"redis-cli -p node-2 eval '-- six\nreturn 2*3' 0", "(integer) 6"},
			{"eval \"-- seven\nreturn 3+4\" 0", "(integer) 7"},
		} {
			c.Model, _ = c.Update(pasteKey(step[0]))
			c.send(enterKey)
			want(step[0], step[1])
		}
		c.send(tea.KeyMsg{Type: tea.KeyUp})
		c.send(enterKey)
		want("the history", "(integer) 7")
	})
}
