package cli

import (
	"regexp"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/say"
)

// changeCase is a command, and the lines that up prints for it.
type changeCase struct {
	line string
	want []string
}

// lineWriter passes on each line, since printLabChanges writes one at a time.
type lineWriter chan string

func (w lineWriter) Write(p []byte) (int, error) {
	w <- string(p)
	return len(p), nil
}

// next returns "" after a minute of simulated time.
func (w lineWriter) next() string {
	select {
	case line := <-w:
		return line
	case <-time.After(time.Minute):
		return ""
	}
}

func wantChanges(t *testing.T, l *lab.Lab, cases []changeCase) {
	events, unsubscribe := l.Parts().Fleet.Subscribe()
	defer unsubscribe()
	lines := make(lineWriter, 100)
	go printLabChanges(t.Context(), lines, l, events, say.En)
	for _, c := range cases {
		if _, err := l.Exec(t.Context(), c.line); err != nil {
			t.Fatalf("%s: %v", c.line, err)
		}
		for _, want := range c.want {
			got := lines.next()
			if !regexp.MustCompile(`^\d\d:\d\d:\d\d  ` + want + `.*\n$`).MatchString(got) {
				t.Fatalf("after %s: got %q, want %q", c.line, got, want)
			}
		}
		l.WaitRecovered(t)
	}
}

func TestUpPrintsEachChangeOnce(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		wantChanges(t, lab.Run(t, lab.Sentinel(3, 2), inproc.Sim()), []changeCase{
			{"redis-cli -p node-1 shutdown nosave", []string{"node-1 ", "node-[23] is now a master, on "}},
			{"restart node-1", []string{"node-1 started on "}},
			{"stop sentinel-1", []string{"sentinel-1 "}},
		})
	})
	inproc.Bubble(t, func(t *testing.T) {
		wantChanges(t, lab.Run(t, lab.Cluster(3, 1), inproc.Sim()), []changeCase{
			{"redis-cli -p node-4 cluster failover takeover", []string{"node-4 is now a master, on "}},
			{"wait-ready", nil}, // a replica that has never synced doesn't take over
			{"kill node-4", []string{"node-4 killed", `node-\d is now a master`}},
			{"restart node-4", []string{"node-4 started on "}},
		})
	})
}
