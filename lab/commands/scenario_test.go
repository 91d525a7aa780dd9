package commands_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
)

const splitNetworkScenario = `topology sentinel:3,2 down-after-milliseconds=5000
2s       partition node-1 node-2,node-3,sentinel-1,sentinel-2,sentinel-3
2.5s     @node-2 CONFIG SET repl-timeout 5
15s      heal
30s      end
`

func TestParseScenario(t *testing.T) {
	s, err := lab.ParseScenario("# a comment\n\n" + splitNetworkScenario)
	if err != nil || s.String() != splitNetworkScenario {
		t.Errorf("got %v\n%s\nwant %s", err, s, splitNetworkScenario)
	}
	for text, want := range map[string]string{
		"":                                  `begin with "topology NAME"`,
		"1s kill node-1":                    "line 1",
		"topology ring":                     "no such topology",
		"topology single\nsoon kill node-1": `line 2: "soon" is not a time`,
		"topology single\n1s explode":       "unknown lab command",
		"topology single\n2s kill node-1\n1s restart node-1": "out of order",
		"topology single\n2s end\n3s kill node-1":            "out of order",
		"topology single\n1s @node-1 SET k \"v":              "unbalanced",
		"topology sentinel x":                                "not a setting",
	} {
		if _, err := lab.ParseScenario(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

func TestScenariosAsPeopleTypeThem(t *testing.T) {
	clean := strings.Replace(splitNetworkScenario, "15s ", "3s       @node-1 SET 订单：１ 已付款，谢谢！\n15s ", 1)
	for _, change := range [][2]string{
		{"\n", "\r"}, {"\n", "\r\n\ufeff"}, {"\n", "\n＃ 注释\n\u200b\n"}, {"\n", "\n# \xd7\xa2\xca\xcd in GBK\n"},
		{"       ", "\t"}, {"topology ", "topology\t"}, {" SET 订", "\tＳＥＴ 订"}, {" ", "\u00a0"}, {" ", "\u3000"},
		{",", "，"}, {":", "："}, {"@", "＠"}, {"15s", "１５ｓ"}, {"end", "ｅｎｄ"},
	} {
		if s, err := lab.ParseScenario(strings.ReplaceAll(clean, change[0], change[1])); err != nil || s.String() != clean {
			t.Errorf("%q: %v\n%s\nwant %s", change, err, s, clean)
		}
	}
	for text, want := range map[string]string{
		"topology single\r\n1\x00s\x00 \x00e\x00n\x00d\x00": "line 2: the file mixes UTF-8 and UTF-16",
		"topology sentinel:3\xa3\xac2":                      "line 1: the text is not UTF-8",
	} {
		if _, err := lab.ParseScenario(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, want %q", text, err, want)
		}
	}
}

// A scenario leaves out the lines that the lab refused: they would end it when it is played.
func TestScenarioWithoutMistakes(t *testing.T) {
	l := lab.Run(t, lab.Single(), inproc.New())
	labtest.DoAll(t, l, "kill node-1")
	if err := l.Do(t.Context(), "kill node-1"); err == nil {
		t.Error("killing a dead node succeeded, want an error")
	}
	labtest.DoAll(t, l, "restart node-1")
	if lines := l.Scenario().Lines; len(lines) != 2 || lines[0].Line != "kill node-1" || lines[1].Line != "restart node-1" {
		t.Errorf("kept are %v, want the kill and the restart", lines)
	}
}

// A scenario repeats what was done by hand, with the same result.
func TestScenarioIsPlayedAgain(t *testing.T) {
	play := func(s lab.Scenario) (events []string, again lab.Scenario) {
		topology, err := s.Topology()
		if err != nil {
			t.Fatal(err)
		}
		inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
			if err := s.Play(t.Context(), l); err != nil {
				t.Error(err)
			}
			for _, e := range l.Events() {
				if e.Kind == lab.EventFault || e.Fields["name"] == "+switch-master" {
					events = append(events, e.Node+" "+e.Kind+" "+e.Fields["kind"]+e.Fields["name"])
				}
			}
			again = l.Scenario()
		})
		return events, again
	}
	s, err := lab.ParseScenario(splitNetworkScenario)
	if err != nil {
		t.Fatal(err)
	}
	first, kept := play(s)
	if kept.String() != splitNetworkScenario || len(kept.Lines) != 3 || kept.Lines[0].At < 2*time.Second {
		t.Errorf("what is kept of it:\n%s\nwant %s", kept, splitNetworkScenario)
	}
	second, _ := play(kept)
	slices.Sort(first) // sentinels report the switch in any order
	slices.Sort(second)
	if len(first) < 3 || !slices.Equal(first, second) {
		t.Errorf("first %q, then %q; want the same twice, at least 3", first, second)
	}
}
