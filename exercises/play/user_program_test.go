package play_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/control"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func scriptOf(t *testing.T, lines string) play.Script {
	t.Helper()
	s, err := lab.ParseScenario("topology single\n" + lines)
	if err != nil {
		t.Fatal(err)
	}
	return play.Script{File: "a.txt", Topology: lab.Single(), Scenario: s}
}

// runBeside plays a scenario beside a program that takes the steps, and then exits with the status. The step "set" writes the key k, and
// the others go to the control API.
func runBeside(t *testing.T, lines string, status int, steps ...string) (res play.Result) {
	t.Helper()
	script, err := scriptOf(t, lines).WithProgram(play.Program{Run: func(ctx context.Context, s *control.Server) (int, error) {
		c := redis.NewClient(&redis.Options{Addr: s.Info().Nodes[0].Addr})
		defer c.Close()
		for _, step := range steps {
			if step == "set" {
				if err := c.Set(ctx, "k", "v", 0).Err(); err != nil {
					return 0, err
				}
				continue
			}
			answer, err := http.Post(s.URL(), "text/plain", strings.NewReader(step))
			if err != nil {
				return 0, err
			}
			if answer.Body.Close(); answer.StatusCode != http.StatusOK {
				return 0, fmt.Errorf("%s: %s", step, answer.Status)
			}
		}
		return status, nil
	}})
	if err != nil {
		t.Fatal(err)
	}
	script.Report = func(r play.Result) { res = r }
	if _, err := kit.New(script.Exercise(), inproc.New(), kit.Watch, kit.En).RunAll(t.Context()); err != nil {
		t.Fatal(err)
	}
	return res
}

func TestScenarioBesideAProgram(t *testing.T) {
	const later = "1h kill node-1\nexpect no lost writes"
	for _, c := range []struct {
		name, lines string
		status      int
		steps       []string
		want        string
	}{
		{"its writes count", "0s @node-1 PING\nexpect no lost writes", 0, []string{"set", "acked k", "acked gone", "settle"}, "sent true, early false: 1 of 2 acknowledged writes lost"},
		{"a reset hides no loss", "expect no lost writes", 0, []string{"set", "acked k", "acked gone", "reset", "set", "acked k", "check"},
			"sent true, early false: 1 of 3 acknowledged writes lost"},
		{"nothing acked", "0s @node-1 PING\nexpect no lost writes", 0, []string{"set", "settle"}, "sent true, early false: no write was acknowledged"},
		{"settle waits for the scenario", "200ms @node-1 SET late 1\nexpect no lost writes", 0, []string{"set", "acked late", "settle"}, "sent true, early false: 0 of 1"},
		{"settle before the first command", later, 0, []string{"settle"}, "sent false, early false: the scenario did not get"},
		{"a failure ends the scenario", later, 3, []string{"set"}, "sent true, early true: the scenario did not get"},
	} {
		t.Run(c.name, func(t *testing.T) {
			res := runBeside(t, c.lines, c.status, c.steps...)
			got := fmt.Sprintf("sent %v, early %v: %s", res.Program.SentCommand, res.Program.EndedEarly, res.Verdicts[0].Seen)
			if !strings.HasPrefix(got, c.want) || res.Program.Status != c.status || res.Load.Kind != "" {
				t.Errorf("got %q, status %d, load %q; want %q, status %d, no load", got, res.Program.Status, res.Load.Kind, c.want, c.status)
			}
		})
	}
}

func TestProgramsWritesAreCountedOnlyAtTheEnd(t *testing.T) {
	if _, err := scriptOf(t, "5s expect no lost writes").WithProgram(play.Program{}); err == nil || !strings.Contains(err.Error(), "remove the time") {
		t.Errorf("error = %v, want advice to remove the time", err)
	}
}

// Each lab of a playground gets a new process, whose output reaches the screen without escape sequences.
func TestPlaygroundShowsAProgram(t *testing.T) {
	testset.All.Only(t)
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	var output bytes.Buffer
	program := play.Program{Args: []string{"sh", "-c", `printf 'one\n\033[2J\033[31m%s\a\n\n' "${REDIS_URL%%:*}"; exit 3`}, Output: &output}
	first := play.Script{Topology: lab.Single(), Program: &program}.Exercise()
	for _, ex := range []kit.Exercise{first, first.Again(lab.Scenario{})} {
		r := kit.New(ex, inproc.New(), kit.Do, kit.En)
		if err := r.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		const want = "exit status 3; redis; "
		got := ""
		for deadline := time.Now().Add(time.Minute); got != want && time.Now().Before(deadline); _ = r.Lab().Clock().Sleep(t.Context(), time.Millisecond) {
			got = ""
			for _, m := range r.Measures() {
				got += m.Value + "; "
			}
		}
		if err := r.Close(); err != nil || got != want {
			t.Errorf("figures = %q, %v; want %q", got, err, want)
		}
	}
	if got := strings.Count(output.String(), "one\n"); got != 2 {
		t.Errorf("the output has %d runs, want 2:\n%s", got, &output)
	}
}
