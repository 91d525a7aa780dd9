package adminconn_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/tests/testkit"
)

func TestLoginsIn(t *testing.T) {
	for line, want := range map[string]string{
		"requirepass a":                           "[{ a}]",
		"CONFIG SET masterauth a REQUIREPASS b":   "[{ b}]",
		"redis-server redis.conf --requirepass a": "[{ a}]",
		"auth a":     "[{ a}]",
		"auth ann a": "[{ann a}]",
		"acl setuser ann on >a #00ff <b >c +@all": "[{ann a} {ann c}]",
		"user ann on >a":         "[{ann a}]",
		"config set requirepass": "[]",
		"set requirepass a":      "[]",
		"":                       "[]",
	} {
		testkit.Equal(t, line, fmt.Sprint(adminconn.LoginsIn(strings.Fields(line))), want)
	}
}

func TestLoginsThatFailedAreTriedAgainOnlyAfterAChange(t *testing.T) {
	s := testkit.NewServer(t, testkit.Replies{
		"client": "OK", "auth": testkit.Raw("-WRONGPASS no\r\n"), "info": testkit.Raw("-NOAUTH no\r\n"),
	})
	logins := []adminconn.Login{{Password: "a"}, {Password: "a"}}
	conn := adminconn.New(s.Dial, "").FollowLogins(func() []adminconn.Login { return logins })
	ask := func(want string) {
		t.Helper()
		_, err := conn.Info(t.Context(), "x")
		testkit.Match(t, "error", err, "NOAUTH no")
		testkit.Equal(t, "commands", s.Received(), want)
	}
	ask("CLIENT SETNAME lab; INFO x; AUTH a; INFO x")
	ask("INFO x")
	logins = []adminconn.Login{{User: "ann", Password: "b"}}
	ask("INFO x; AUTH ann b; INFO x")
}

func TestALaterLoginComesBeforeTheCommand(t *testing.T) {
	s := testkit.NewServer(t, testkit.Replies{
		"client": testkit.Raw("-NOAUTH no\r\n"), "auth": testkit.Raw("-WRONGPASS no\r\n"), "auth new": "OK", "incr": "1",
	})
	logins := []adminconn.Login{{User: "ann", Password: "a"}, {Password: "old"}, {Password: "new"}}
	conn := adminconn.New(s.Dial, "old").OrLogInWith(func() []adminconn.Login { return logins })
	_, err := conn.Do(t.Context(), []string{"INCR", "k"})
	testkit.Must(t, err)
	testkit.Equal(t, "commands", s.Received(), "AUTH old; CLIENT SETNAME lab; AUTH new; CLIENT SETNAME lab; INCR k")
	testkit.Equal(t, "login", conn.WorkingLogin(t.Context()), adminconn.Login{Password: "new"})
}
