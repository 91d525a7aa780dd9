package nodeconf_test

import (
	"crypto/sha256"
	"fmt"
	"testing"

	"redislab/lab/internal/nodes/nodeconf"
	"redislab/lab/internal/tests/testkit"
)

func TestPassword(t *testing.T) {
	hashed := func(password string) string {
		return fmt.Sprintf("user default on #%x +@all\n", sha256.Sum256([]byte(password)))
	}
	guesses := func() []string { return []string{"wrong", "guessed"} }
	for text, want := range map[string]string{
		"":                                   "",
		"requirepass a\nREQUIREPASS \"b c\"": "b c",
		"requirepass a\nrequirepass \"\"":    "",
		"user default on nopass +@all\nrequirepass a": "",
		"user default on >b +@all\nrequirepass a":     "b",
		"user app on >b +@all\nrequirepass a":         "a",
		hashed("b") + "sentinel sentinel-pass b":      "b",
		hashed("guessed") + "requirepass a":           "guessed",
		hashed("unknown") + "requirepass a":           "",
	} {
		testkit.Equal(t, fmt.Sprintf("Password(%q)", text), nodeconf.Password(text, nil, guesses), want)
	}
	testkit.Equal(t, "with an option", nodeconf.Password("requirepass a", []string{"--requirepass", "b"}, guesses), "b")
}
