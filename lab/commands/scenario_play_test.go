package commands_test

import (
	"errors"
	"reflect"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/inproc"
)

func TestScenarioComments(t *testing.T) {
	for line, want := range map[string]string{
		"kill node-1 # don't":                             "kill node-1",
		"kill node-1\t#now":                               "kill node-1",
		"kill node-1\u3000＃注释":                            "kill node-1",
		"@node-1 CONFIG SET min-replicas-to-write 2 # \"": "CONFIG SET min-replicas-to-write 2",
		"@node-1 SET k v ＃ 注释":                            "SET k v",
		`@node-1 SET k "a # b" # c`:                       `SET k "a # b"`,
		`@node-1 SET k 'a \' # b'`:                        `SET k 'a \' # b'`,
		"@node-1 SET a#b #fff":                            "SET a#b #fff",
		"@node-1 RPUSH marks a #":                         "RPUSH marks a #",
		"@node-1 SET mark # EX 10":                        "SET mark # EX 10",
		"@node-1 HSET h # 1 # one":                        "HSET h # 1",
		"@node-1 SORT l GET # GET w_* # both":             "SORT l GET # GET w_*",
	} {
		s, err := lab.ParseScenario("topology single requirepass=a#b # one node\n1s " + line + "\n2s end # done")
		if err != nil || s.Name != "single requirepass=a#b" || s.Lines[0].Line != want || s.End == 0 {
			t.Errorf("%q: %+v, %v; want %q", line, s, err, want)
		}
	}
}

func TestSavedScenarioKeepsHashSigns(t *testing.T) {
	s := lab.Scenario{Name: "single", Lines: []commands.TypedLine{{Node: "node-1", Line: "RPUSH l a # b # #c #"}}}
	got, err := lab.ParseScenario(s.String())
	if s.Lines[0].Line = `RPUSH l a "#" b "#" #c #`; err != nil || !reflect.DeepEqual(got, s) {
		t.Errorf("%+v, %v; want %+v", got, err, s)
	}
}

func TestScenarioHasASizeLimit(t *testing.T) {
	if _, err := lab.ParseScenario("topology single\n#" + strings.Repeat("x", 16<<20)); err == nil || !strings.Contains(err.Error(), "16 MB") {
		t.Errorf("error = %v, want the limit", err)
	}
}

// playScenario plays a scenario in simulated time.
func playScenario(t *testing.T, text string) (refused []commands.Refusal, err error) {
	s, err := lab.ParseScenario(text)
	if err != nil {
		t.Fatal(err)
	}
	topology, _ := s.Topology()
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		err = s.Play(t.Context(), l)
		refused = l.Refusals()
	})
	return refused, err
}

func TestTypoThroughRedisCLIIsMalformed(t *testing.T) {
	for line, want := range map[string]error{
		"redis-cli FLUSHAL":           commands.ErrMalformed,
		"echo FLUSHAL | redis-cli":    commands.ErrMalformed,
		"redis-cli CLIENT KIL ID 1":   commands.ErrMalformed,
		"redis-cli RENAME missing to": nil,
	} {
		if _, err := playScenario(t, "topology single\n1s "+line); !errors.Is(err, want) {
			t.Errorf("%s: error = %v, want %v", line, err, want)
		}
	}
}

func TestScenarioReportsEveryRefusal(t *testing.T) {
	refused, err := playScenario(t, `# a typo, and errors that may be meant
topology one-to-one

1s @node-1 CONFIG SET min-replica-to-write 2
1s @node-2 SET k v
1s @node-1 GET missing
1s @node-1 MULTI
1s @node-1 SET k v
1s @node-1 LPUSH k v
1s @node-1 EXEC
2s restart node-1
3s @node-1 PING
4s @node-1 SHUTDOWN NOSAVE
5s @node-1 PING`)
	want := []string{
		"line 4: @node-1 CONFIG SET min-replica-to-write 2: ERR Unknown option", "line 5: @node-2 SET k v: READONLY",
		"line 10: @node-1 EXEC: WRONGTYPE", "line 14: @node-1 PING: no reply",
	}
	if !errors.Is(err, commands.ErrMalformed) || !strings.Contains(err.Error(), want[0]) || len(refused) != len(want) {
		t.Fatalf("error = %v, refused = %q; want %q", err, refused, want)
	}
	for i, r := range refused {
		if !strings.HasPrefix(r.String(), want[i]) {
			t.Errorf("refusal = %q, want %q", r, want[i])
		}
	}
}

func TestScenarioMayShowARefusal(t *testing.T) {
	if refused, err := playScenario(t, "topology one-to-one\n1s @node-2 SET k v"); err != nil || len(refused) != 1 || refused[0].Number != 2 {
		t.Errorf("error = %v, refused = %q; want only line 2 refused", err, refused)
	}
}

// Otherwise the failover that it causes would seem to come before the first fault.
func TestBlockingCommandIsRecordedWhenSent(t *testing.T) {
	s, err := lab.ParseScenario("topology single enable-debug-command=yes\n1s @node-1 DEBUG SLEEP 10")
	if err != nil {
		t.Fatal(err)
	}
	topology, _ := s.Topology()
	inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
		err := s.Play(t.Context(), l)
		got := l.Scenario().Lines
		if err != nil || !reflect.DeepEqual(got, s.Lines) {
			t.Errorf("recorded %v, %v; want %v", got, err, s.Lines)
		}
	})
}
