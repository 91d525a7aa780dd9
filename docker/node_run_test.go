package docker

import "testing"

func TestHasRunningThread(t *testing.T) {
	for _, c := range []struct {
		name string
		rows [][]string
		want bool
	}{
		{"all have stopped", [][]string{{"7", "Tsl"}, {"7", "Tsl"}}, false},
		{"one still runs", [][]string{{"7", "Tsl"}, {"7", "Rsl"}}, true},
		{"one waits for the disk", [][]string{{"7", "Dsl"}}, true},
		{"only a child runs", [][]string{{"7", "Ts"}, {"8", "R"}}, false},
		{"other columns", [][]string{{"7"}}, false},
	} {
		if got := hasRunningThread(c.rows, 7); got != c.want {
			t.Errorf("%s: hasRunningThread = %t, want %t", c.name, got, c.want)
		}
	}
}
