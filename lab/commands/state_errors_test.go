package commands_test

import (
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/callopt"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
)

func TestErrorsNameANextStepAndCanHideTheState(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l, err := lab.Start(t.Context(), lab.Cluster(3, 0), inproc.Sim())
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = l.Close() }()
		labtest.ExecAll(t, l, "kill node-3", "OK")
		inTask := callopt.WithTerminal(t.Context(), callopt.Terminal{HidesState: true})
		for line, want := range map[string]string{
			"kill master":     `2 masters now: node-1, node-2. In place of "master", write a node's name, or key:KEY`,
			"kill slot:16000": `still node-3's, which is killed. In place of "slot:16000", write a node's name`,
			"pause node-3":    "a node that is killed",
			"wipe node-1":     "works only on a node that has ended",
		} {
			if _, err := l.Exec(t.Context(), line); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%s: %v, want %q", line, err, want)
			}
			if _, err := l.Exec(inTask, line); err == nil || strings.Contains(err.Error(), "node-") {
				t.Errorf("%s in a task: %v, want an error about no node", line, err)
			}
		}
	})
}
