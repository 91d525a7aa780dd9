package deploy_test

import (
	"fmt"
	"strings"
	"testing"

	"redislab/node/testkit/testset"
)

// chain returns n lines of a format in which %[1]d is a line's number, from 1, and %[2]d is the number before it.
func chain(format string, n int) (text string) {
	for i := range n {
		text += fmt.Sprintf(format, i+1, i)
	}
	return text
}

func nested(open, inner, end string, depth int) string {
	return strings.Repeat(open, depth) + inner + strings.Repeat(end, depth)
}

func TestExpansionIsLimited(t *testing.T) {
	testset.All.Only(t)
	const size, depth, values = "refused.*limit of [18] MB", "refused.*limit of 100 ", "refused.*limit of 50000 values"
	aliases := "\nx-0: &a0 [x]" + chain("\nx-%[1]d: &a%[1]d [*a%[2]d, *a%[2]d, *a%[2]d]", 30)
	long := strings.Repeat("x", 10_000)
	check(t, ".", []testCase{
		{".env", master + "\n-- .env\nA0=x" + chain("\nA%[1]d=${A%[2]d}$A%[2]d${A%[2]d:-x}", 30), `refused.*\.env.*limit of 8 MB`},
		{"env_file", server("env_file: e") + "\n-- e\nA0=x" + chain("\nA%[1]d=\"$A%[2]d$A%[2]d\"", 40), size},
		{"interpolation", server("command: "+strings.Repeat("$A", 1000)) + "\n-- .env\nA=" + long, size},
		{"Dockerfile", master + "\n  redis: {build: .}" + "\n-- Dockerfile\nFROM redis\nARG A=" + long + "\nARG B=" + strings.Repeat("$A", 1000), size},
		{"defaults", server("command: '" + nested("${A:-", "x", "}", 101) + "'"), depth},
		{"defaults in .env", master + "\n-- .env\nB=" + nested("${A:-", "x", "}", 101), depth},
		{"lists", master + "\nx-a: " + nested("[", "", "]", 101), "refused.*line 3.*100 levels"},
		{"lists beyond the parser", master + "\nx-a: " + nested("[", "", "]", 10_001), depth},
		{"alias of itself", master + "\nx-a: &a [*a]", depth},
		{"aliases", master + aliases, values},
		{"aliases of a text", master + "\nx-a: &a " + long + "\nx-b: [" + strings.Repeat("*a,", 1000) + "]", size},
		{"aliases in values", "-- values.yaml\n# bitnami/redis" + aliases, values},
		{"aliases in another file", "-- a.yaml\n# redis" + aliases + "\n-- values.yaml\n# redis\na: " + nested("{a: ", "1", "}", 101), depth},
		{"extends", master + "\n  s0: {}" + chain("\n  s%[1]d: {extends: s%[2]d}", 102), depth},
		{"copies by extends", master + "\n  s0: {command: [" + strings.Repeat("x,", 1000) + "]}" +
			chain("\n  s%[1]d: {extends: {service: s%[2]d}}", 60), values},
		{"ranges of ports", server("ports: [1-65535, 2-65535, 3-65535]"), size},
		{"includes of a mounted file", server("command: /c/b.conf, volumes: ['.:/c']") + "\n-- b.conf\ninclude /c/b.conf", "refused.*don't end"},
		{"shell variables", script("a=x; for i in $(seq 40); do a=$a$a; done"), size},
		{"shell words", script("a=" + long + "; for i in $(seq 999); do : $a; done"), size},
		{"printf", script("printf " + long + "%s $(seq 999) > /a"), size},
		{"sed", script("echo " + long + " > /a; sed -i s/x/" + long + "/g /a"), size},
		{"copies of a file", script("echo " + long + " > /a; cat" + strings.Repeat(" /a", 200) + " > /b"), size},
		{"shell depth", script("echo " + nested("$(echo ", "x", ")", 101)), depth},
		{"within the limits", server("command: '--port "+nested("${A:-", "$B", "}", 20)+"', extends: c") + "\n  c: {image: redis}\nx-a: " + nested("[", "", "]", 50) +
			"\n-- .env\nC=70\nB=${C}01", `\[port 7001\]`},
	})
}

func TestInvalidYAMLNamesItsCause(t *testing.T) {
	check(t, ".", []testCase{
		{"tab", "-- compose.yml\nservices:\n  a:\n\timage: redis", "refused.*line 3 is indented with a tab"},
		{"tab after a value", "-- compose.yml\nservices:\n  a:\n    image: redis\n\n\tcommand: x", "refused.*line 5 is indented with a tab"},
		{"tab in values", "-- values.yaml\n# bitnami/redis\nauth:\n\tpassword: hunter2", "refused.*line 3 is indented with a tab"},
		{"tab in a text", master + "\nx-a: |\n  a\n  \tb", "1 processes"},
		{"Latin-1", master + "\n# caf\xe9", "refused.*line 3.*UTF-8"},
		{"Latin-1 in values", "-- values.yaml\n# bitnami/redis\na: hunter2\xe9", "refused.*line 2.*UTF-8"},
		{"control character", master + "\n# \x1b", "refused.*line 3 has a control character"},
	})
}
