package console

import (
	"context"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"
)

func TestCompletion(t *testing.T) {
	for line, want := range map[string]string{
		"GETR":           "GETRANGE ",
		"get":            "get", // several commands match, so they are listed
		"clu":            "cluster ",
		"CLUSTER NO":     "CLUSTER NODES ",
		"GET ci":         "GET city ",
		"GET nothing":    "GET nothing",
		"@no":            "@node-",
		"@lab ki":        "@lab kill ",
		"@lab kill no":   "@lab kill node-",
		"@lab new-i":     "@lab new-ip ",
		"@lab dns * st":  "@lab dns * stale ",
		"@lab dns st":    "@lab dns st",
		"@node-2 GET ci": "@node-2 GET city:2 ",
		"@nobody GET c":  "@nobody GET c",
		"\u3000":         "\u3000", // the full-width space of a Chinese keyboard
	} {
		m := testModel(fakeNode{})
		m.Know([]string{"get", "getrange", "getset", "cluster", "cluster|nodes", "cluster|info"}, func(_ context.Context, node, prefix string) []string {
			all := map[string][]string{"node-1": {"city", "name"}, "node-2": {"city:2"}}[node]
			var fit []string
			for _, k := range all {
				if strings.HasPrefix(k, prefix) {
					fit = append(fit, k)
				}
			}
			return fit
		})
		m, _ = pressKeys(t, m, textKey(line))
		if cmd := m.Complete(); cmd != nil {
			m, _ = m.Update(cmd())
		}
		if m.Line() != want {
			t.Errorf("%q becomes %q, want %q", line, m.Line(), want)
		}
		if listed := strings.Contains(screen(m), "get  getrange  getset"); listed != (line == "get") {
			t.Errorf("%q:\n%s\nwant a list of completions only for get", line, screen(m))
		}
		m.Close()
	}
}

// A late completion must not change what was typed since.
func TestLateCompletion(t *testing.T) {
	m := testModel(fakeNode{})
	defer m.Close()
	m.Know(nil, func(context.Context, string, string) []string { return []string{"city"} })
	m, _ = pressKeys(t, m, textKey("GET c"))
	late := m.Complete()
	m, _ = pressKeys(t, m, textKey("x"))
	if m, _ = m.Update(late()); m.Line() != "GET cx" {
		t.Errorf("the line is %q, want %q", m.Line(), "GET cx")
	}
	m, _ = pressKeys(t, m, tea.KeyMsg{Type: tea.KeyBackspace})
	if m, _ = m.Update(late()); m.Line() != "GET city " {
		t.Errorf("the line is %q, want %q", m.Line(), "GET city ")
	}
}

func TestCompletionDoesNotKillADeadNode(t *testing.T) {
	for line, want := range map[string]string{
		"@lab kill no": "@lab kill node-2 ", "@lab stop no": "@lab stop node-2 ", "@lab restart no": "@lab restart node-",
	} {
		m := testModel(fakeNode{})
		m.targets[0].HasEnded = true
		m, _ = pressKeys(t, m, textKey(line))
		m.Complete()
		if m.Line() != want {
			t.Errorf("%q becomes %q, want %q", line, m.Line(), want)
		}
	}
}
