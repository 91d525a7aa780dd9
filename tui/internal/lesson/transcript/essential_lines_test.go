package transcript

import (
	"fmt"
	"strings"
	"testing"
)

func logLine(level, text string) string {
	return "17:M 03 Jan 2027 11:53:37.123 " + level + " " + text + "\n"
}

func TestFoldingKeepsErrorsAndThePlan(t *testing.T) {
	const badConfig = "\n*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***\nReading the configuration file, at line 4\n" +
		">>> 'slavof 127.0.0.1 8001'\nBad directive or wrong number of arguments\nno answer from 127.0.0.1:8002\n"
	const notEmpty = "[ERR] Node 127.0.0.1:7001 is not empty. Either the node already knows other nodes (check with " +
		"CLUSTER NODES) or contains some key in database 0.\n"
	const plan = "Master[0] -> Slots 0 - 5460\nMaster[1] -> Slots 5461 - 10922\nMaster[2] -> Slots 10923 - 16383\n" +
		"Adding replica 127.0.0.1:7005 to 127.0.0.1:7001\nAdding replica 127.0.0.1:7006 to 127.0.0.1:7002\n"
	goodStart := logLine("#", "WARNING: harmless") + logLine("*", "Ready to accept connections")
	other := strings.Repeat(">>> Checking something harmless\n", 5) + "[OK] slots_ok\n[OK] slots_ok, too\n"
	badFile := logLine("#", "Short read or OOM loading DB.") + logLine("#", "Unexpected EOF reading RDB file") +
		"exit status 1\n"
	for name, c := range map[string]struct{ before, want, after string }{
		"config":      {goodStart, badConfig, goodStart},
		"same config": {goodStart, badConfig, badConfig + badConfig + goodStart},
		"data file":   {goodStart + logLine("*", "Loading"), badFile, goodStart + goodStart},
		"long error":  {other, notEmpty, other},
		"many errors": {other, "[ERR] a\n[ERR] b\n[ERR] c\n[ERR] d\n", other},
		"in an array": {strings.Repeat("1) OK\n", 9), "10) (error) WRONGTYPE\n", ""},
		"plan":        {other, plan, other},
	} {
		for way, add := range map[string]func(*Log, string){"reply": (*Log).Reply, "output": (*Log).Output} {
			l, f := New(), frame(40)
			f.Width, f.FoldsStarts = 78, true
			l.SetSubject("Look at `slots_ok`.")
			add(l, c.before+c.want+c.after)
			l.EndOutput()
			got := strings.Join(strings.Fields(strings.Join(l.Window(f).Lines, " ")), " ")
			want := strings.Join(strings.Fields(c.want), " ")
			if strings.Count(got, want) != 1 || strings.Contains(got, "WARNING") || !strings.Contains(got, "ctrl+o") {
				t.Errorf("%s, as %s: got %q, want it folded, with %q once", name, way, got, want)
			}
		}
	}
}

func TestAFailedProgramKeepsItsLastLine(t *testing.T) {
	l := New()
	l.SetSubject("`one`, `two`, `three`")
	l.Output("one\ntwo\nthree\nfour\nNo such file\n")
	l.EndOutput()
	wantWindow(t, l.Window(frame(9)), "two|three|No such file|… 3 of 5 lines; ctrl+o shows all", false)
}

func TestEndlessErrorsAreFolded(t *testing.T) {
	l := New()
	for i := range 500 {
		l.Output(fmt.Sprintln("[ERR] slot", i))
	}
	l.EndOutput()
	if lines := l.Window(frame(99)).Lines; len(lines) > maxEssentialLines+2 || lines[0] != "[ERR] slot 0" {
		t.Errorf("lines = %q, want the first %d errors, the last one and a note", lines, maxEssentialLines)
	}
}
