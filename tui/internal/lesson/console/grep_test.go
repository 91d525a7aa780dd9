package console

import (
	"strings"
	"testing"
)

func TestGrepFiltersAReply(t *testing.T) {
	node := fakeNode{
		"INFO":         "$27\r\nrole:master\nuptime:5\nMore:1\r\n",
		"SET k | grep": "+OK\r\n",
		"GET k":        "-MOVED 1 elsewhere\r\n",
		"SET k |":      "+BAR\r\n",
	}
	for line, want := range map[string]string{
		"INFO | grep role":                "role:master",
		"INFO|grep -i more":               "More:1",
		"INFO | grep -v role | grep -v 1": "uptime:5",
		"INFO | grep -A 1 up | tail -1":   "More:1",
		"INFO | head -n 1":                "role:master",
		"INFO | grep nothing":             "",
		"GET k | grep v":                  "(error) MOVED 1 elsewhere",
		`SET k "| grep"`:                  "OK",
		"SET k |":                         "BAR",
		"INFO | grep":                     "(error) grep takes -i, -v, -E, -A N, -B N, -C N and one valid pattern here",
	} {
		m := submitLine(t, testModel(node), line)
		_, reply, _ := strings.Cut(screen(m), line)
		reply, _, _ = strings.Cut(reply, "node-1>")
		if got := strings.TrimSpace(reply); got != want {
			t.Errorf("%s prints %q, want %q", line, got, want)
		}
		m.Close()
	}
}

func TestAFilteredReplyIsNotFolded(t *testing.T) {
	msg := DoneMsg{Output: strings.Repeat("line\n", 50) + "myself"}
	if err := msg.parse("CLUSTER NODES | grep myself"); err != nil {
		t.Fatal(err)
	}
	m, _ := testModel(nil).Update(msg)
	if got := strings.Join(m.window(60).Lines, "\n"); got != "myself" {
		t.Errorf("output = %q, want %q", got, "myself")
	}
}
