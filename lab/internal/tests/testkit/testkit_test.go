package testkit_test

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"redislab/lab/internal/tests/testkit"
	"redislab/node/resp"
)

type recorder struct {
	testing.TB
	log string
}

func (r *recorder) Errorf(format string, args ...any) { r.log += fmt.Sprintf(format+"; ", args...) }

func TestOnlyDifferencesFail(t *testing.T) {
	r := &recorder{TB: t}
	testkit.Equal(r, "same", []int{1}, []int{1})
	testkit.Equal(r, "n", 1, 2)
	testkit.Match(r, "wildcard", testkit.List(1, "a\nb", nil), "1, …, <nil>")
	testkit.Match(r, "part", "abc", "b")
	const want = `n = 1, want 2; part = "abc", want "b"; `
	if r.log != want {
		t.Errorf("failures = %s, want %s", r.log, want)
	}
}

func TestServerTakesTheLongestMatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := testkit.NewServer(t, testkit.Replies{"get": 1, "get b": testkit.Raw("+OK\r\n")})
		conn, _ := s.Dial(t.Context())
		for command, want := range map[string]string{"GET a": ":1\r\n", "GET b": "+OK\r\n", "DEL": "-ERR…"} {
			_, err := conn.Write(resp.AppendCommand(nil, strings.Fields(command)...))
			testkit.Must(t, err)
			reply, _ := bufio.NewReader(conn).ReadString('\n')
			testkit.Match(t, command, reply, want)
		}
	})
}
