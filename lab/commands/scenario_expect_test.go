package commands_test

import (
	"errors"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/commands"
)

func TestExpectationsRoundTrip(t *testing.T) {
	const want = `topology cluster
2s       expect master-of k not node-2
2s       kill node-1
9s       end
expect no lost writes
expect outage under 10s
`
	s, err := lab.ParseScenario("topology cluster\nexpect no lost writes # why not\n2s expect master-of k not node-2\n2s kill node-1\n9s end\nexpect outage under 10s")
	if err != nil || s.String() != want {
		t.Fatalf("got %v\n%s\nwant\n%s", err, s, want)
	}
	if again, err := lab.ParseScenario(want); err != nil || !reflect.DeepEqual(again.Expectations(), s.Expectations()) || len(s.Expectations()) != 3 {
		t.Errorf("expectations = %v, %v; want the three of %v", again.Expectations(), err, s.Expectations())
	}
}

func TestBadExpectations(t *testing.T) {
	for text, want := range map[string]string{
		"single\nexpect":                        "line 2: unknown expectation",
		"single\n1s expect happiness":           "one of: no lost writes",
		"single\nexpect at most -1 lost writes": `"-1" is not a number`,
		"single\nexpect outage under 10":        `"10" is not a duration`,
		"single\nexpect master not":             "unknown expectation",
		"one-to-one\nexpect master not node-9":  "data nodes are node-1, node-2",
		"sentinel\nexpect master sentinel-1":    "can't be a master",
		"cluster\nexpect master node-1":         "write expect master-of KEY node-1",
	} {
		if _, err := lab.ParseScenario("topology " + text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: error = %v, want %q", text, err, want)
		}
	}
}

func TestPlayJudgesExpectations(t *testing.T) {
	const split = "\n1s partition node-1 node-2,node-3,sentinel-1,sentinel-2,sentinel-3\n"
	for _, c := range []struct {
		name, text string
		unmet      []string // a pattern for each
	}{
		{"calm", "one-to-one\nexpect no lost writes\nexpect outage under 1s\nexpect master node-1", nil},
		{"unmet ones don't stop it", "one-to-one\n1s expect master node-2\n2s expect master not node-1\nexpect lost writes",
			[]string{"^1s expect master node-2: the master is node-1$", "^2s expect master not", `: 0 of \d+ acknowledged`}},
		{"order within a moment", "single\n1s expect master node-1\n1s kill node-1\n1s expect master node-1", []string{"no master answers"}},
		{"no writes", "single\n0s expect no lost writes\n0s expect outage under 1s", []string{"proves nothing", "proves nothing"}},
		{"outage that lasts", "single\n1s kill node-1\nexpect outage under 1m\nexpect no lost writes", []string{"not over", "can't be read back"}},
		{"outage that is over", "single\n1s kill node-1\n3.5s restart node-1\nexpect outage under 1s\nexpect outage under 4s\nexpect lost writes\n" +
			"expect at most 30 lost writes\nexpect at most 5 lost writes", []string{`under 1s: .* lasted [23]\.\d s`, `at most 5 lost writes: \d+ of`}},
		{"failover after the end", "sentinel down-after-milliseconds=6000\n1s kill master\nexpect outage under 10s", nil},
		{"two masters", "one-to-one\n1s @node-2 REPLICAOF NO ONE\nexpect no lost writes", []string{"2 masters"}},
		{"split, not yet replaced", "sentinel" + split + "expect no lost writes\nexpect lost writes\nexpect master node-1",
			[]string{`0 of \d+ .* can still lose \d\d more`, "^expect lost writes", "about to replace node-1"}},
		{"split, replaced, not healed", "sentinel down-after-milliseconds=1000" + split + "expect no lost writes\nexpect lost writes\nexpect master node-1",
			[]string{`no lost writes: \d\d of \d+ acknowledged writes lost$`, "node-1 still acts as one"}},
		{"cluster", "cluster cluster-node-timeout=1000\n1s isolate node-1 bus\n1s isolate node-1 replication\n1.5s expect no lost writes\n" +
			"expect lost writes\nexpect master-of b not node-1\nexpect master-of a node-3", []string{"^1.5s .* can still lose"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, err := playScenario(t, "topology "+c.text)
			var got []string
			if err != nil {
				got = strings.Split(err.Error(), "\n")[1:]
			}
			if len(got) != len(c.unmet) || err != nil && !errors.Is(err, commands.ErrUnmet) {
				t.Fatalf("error = %v, want unmet: %q", err, c.unmet)
			}
			for i, want := range c.unmet {
				if !regexp.MustCompile(want).MatchString(got[i]) {
					t.Errorf("unmet = %q, want %q", got[i], want)
				}
			}
		})
	}
}
