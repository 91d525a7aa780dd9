package console

import "testing"

func TestARefusalNamesALiveNode(t *testing.T) {
	m := testModel(nil)
	m.SetTargets([]Target{
		{ID: "node-1"}, {ID: "node-2"}, {ID: "sentinel-1", Role: "sentinel"}, {ID: "sentinel-2"},
		{ID: "node-3", Role: "master"}, {ID: "node-4", Role: "master"},
	})
	for _, c := range []struct{ prompt, refused, want string }{
		{"node-1", "node-1", "node-3 is running. To switch to it, type @node-3 or press ctrl+t 4 times."},
		{"node-3", "node-3", "node-4 is running. To switch to it, press ctrl+t."}, // its role is out of date
		{"node-2", "sentinel-2", "sentinel-1 is running. To switch to it, press ctrl+t."},
		{"node-4", "node-1", "node-4 is running, and the prompt is there. ctrl+t switches to the next node."},
	} {
		m.Select(c.prompt)
		if got := m.adviceOnRefusal(c.refused); got != c.want {
			t.Errorf("%s refuses at %s: advice = %q, want %q", c.refused, c.prompt, got, c.want)
		}
	}

	m.HideStateWhile(func() bool { return true })
	m, _ = m.Update(DoneMsg{Target: "node-1", unreachable: true})
	if got, want := m.lastOutputLine(), "To try another node, press ctrl+t."; got != want {
		t.Errorf("advice in a task = %q, want %q", got, want)
	}
	_, problem := m.findTarget("master")
	if want := m.whyNoTarget("master", nil); problem != want {
		t.Errorf("@master in a task = %q, want %q", problem, want)
	}
}
