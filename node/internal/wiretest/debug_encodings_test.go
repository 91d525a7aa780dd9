package wiretest

import (
	"regexp"
	"strings"
	"testing"
)

func TestDebugOfLaterEncodings(t *testing.T) {
	facts := regexp.MustCompile(`encoding:\w+|ql_nodes:\d+`)
	onlyFacts := func(argv []string, r *reply) {
		if len(argv) > 1 && argv[1] == "object" {
			r.text = strings.Join(facts.FindAllString(r.text, -1), " ")
		}
	}
	compareLater(t, []compatCase{{
		name: "small", args: []string{"--enable-debug-command", "yes", "--list-max-listpack-size", "2"}, hideRules: []hideRule{onlyFacts}, script: `
			rpush l a b
			sadd s b a
			debug listpack l
			debug listpack s
			debug quicklist l
			debug object l
			rpush l c
			debug listpack l
			debug quicklist l
			debug object l
			zadd z 0.1 a 100000000 b -inf c 3 d
			debug digest-value z s l
			debug digest
		`,
	}})
}
