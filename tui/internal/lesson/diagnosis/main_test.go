package diagnosis_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/lesson/diagnosis"
	"redislab/tui/internal/lesson/session"
	"redislab/tui/internal/ui/widget"
)

func TestMain(m *testing.M) {
	testset.OneThread()
	logging.Disable()
	m.Run()
}

// patient is a session that is diagnosed as the lesson page does it.
type patient struct {
	*session.Session
	t *testing.T
}

func start(t *testing.T, ex kit.Exercise, b backend.Backend) patient {
	t.Helper()
	p := patient{session.NewRegistry().Open(ex, b, kit.Do, kit.En), t}
	t.Cleanup(func() { _ = p.Close() })
	if err := p.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return p
}

// simulate runs a test in simulated time.
func simulate(t *testing.T, ex kit.Exercise, test func(patient)) {
	t.Helper()
	inproc.Repeat(t, 1, func(t *testing.T, b *inproc.Backend) { test(start(t, ex, b)) })
}

var productionAdvice = regexp.MustCompile(`(?i)collect|dmesg|backup|swapping|…`)

// diagnose also checks the form of each cause.
func (p patient) diagnose(ctx context.Context) []diagnosis.Cause {
	causes := p.Diagnose(ctx)
	for i, c := range causes {
		for _, lang := range []say.Lang{say.En, say.Zh} {
			text := c.Summary.In(lang)
			lines := len(widget.WrapLines(text, diagnosis.SummaryWidth))
			hasAddr := slices.ContainsFunc(p.Lab().Nodes(), func(n *lab.Node) bool { return strings.Contains(text, n.Addr()) })
			if text == "" || lines > diagnosis.SummaryLines || hasAddr || productionAdvice.MatchString(text) {
				p.t.Errorf("%s has the summary %q", c.Kind, text)
			}
		}
		if hint := c.Next.Hint; productionAdvice.MatchString(hint.En) || strings.Contains(hint.En+hint.Zh, "{") {
			p.t.Errorf("%s has the hint %q", c.Kind, hint.En)
		}
		if i == 0 && c.IsSymptom {
			p.t.Errorf("the first cause is a symptom: %s", describe(causes))
		}
	}
	return causes
}

// during diagnoses once a second while act runs, and for some time after it. It passes each result to see, which may be
// nil, and returns the last one.
func (p patient) during(act func(), after time.Duration, see func([]diagnosis.Cause)) (last []diagnosis.Cause) {
	acted := make(chan struct{})
	go func() {
		defer close(acted)
		act()
		time.Sleep(after)
	}()
	for {
		select {
		case <-acted:
			return last
		case <-time.After(time.Second):
		}
		if last = p.diagnose(p.t.Context()); see != nil {
			see(last)
		}
	}
}

// do types lines: "kill node-1" at the lab, or "node-1> SET a 1" at a node.
func (p patient) do(lines ...string) {
	for _, line := range lines {
		p.send(commandOf(line))
	}
}

func commandOf(line string) kit.Cmd {
	if node, rest, ok := strings.Cut(line, "> "); ok && !strings.Contains(node, " ") {
		return kit.At(node, rest)
	}
	return kit.AtLab(line)
}

func (p patient) send(cmd kit.Cmd) {
	line := p.Expand(cmd.Line)
	if cmd.Node != kit.LabNode {
		n := p.Lab().Node(cmd.Node)
		line = fmt.Sprintf("redis-cli -h %s -p %d %s", n.Host(), n.Port(), line)
	}
	if reply, err := p.RunLabCommand(p.t.Context(), line); err != nil || strings.Contains(reply, "(error)") {
		p.t.Errorf("%s: %s, %v", line, reply, err)
	}
}

// first returns the kind and the main node of the first cause, or "".
func first(causes []diagnosis.Cause) string {
	if len(causes) == 0 {
		return ""
	}
	return strings.Join(append([]string{string(causes[0].Kind)}, causes[0].Nodes[:min(1, len(causes[0].Nodes))]...), " ")
}

func describe(causes []diagnosis.Cause) string {
	var b strings.Builder
	for _, c := range causes {
		fmt.Fprintf(&b, "\n%s %v symptom=%v risk=%v: %s", c.Kind, c.Nodes, c.IsSymptom, c.IsRisk, c.Summary.En)
		fmt.Fprintf(&b, " %v %s", c.Next.Lines, c.Next.Cost.En)
		for _, e := range c.Evidence[:min(2, len(c.Evidence))] {
			fmt.Fprintf(&b, "\n      %s [%s] %.90s", e.Node, e.Command, e.Line)
		}
	}
	return b.String()
}
