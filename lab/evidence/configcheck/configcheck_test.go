package configcheck_test

import (
	"strings"
	"testing"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/configcheck"
	"redislab/lab/internal/tests/testkit"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// parser refuses the lines that contain "bad" or its own version. It keeps its last input.
type parser struct{ lines []string }

func (p *parser) CheckConfig(v version.Version, _ bool, lines []string) (refused []view.ConfigError) {
	p.lines = lines
	for i, line := range lines {
		if strings.Contains(line, "bad") || strings.Contains(line, v.Title()) {
			refused = append(refused, view.ConfigError{Line: i + 1})
		}
	}
	return refused
}

func TestAllPossibleVersionsMustRefuse(t *testing.T) {
	lines := []string{"hz bad", "hz Redis 8.0", "hz Redis 8.8", "hz Redis 8.0 Redis 8.8", "bind <bad>"}
	for title, want := range map[string][]int{
		"": {1}, "Valkey 8.0": {1}, "Redis 8.0": {1, 2, 4}, "Redis 8.2": {1, 4}, "Redis 99.0": {1, 3, 4},
	} {
		refused := configcheck.Config{Version: title, Lines: lines}.Refusals(&parser{})
		testkit.Equal(t, title, lists.Map(refused, func(e view.ConfigError) int { return e.Line }), want)
	}
}

func TestIncludeMayCompleteASentinel(t *testing.T) {
	var p parser
	lines := []string{"include x", "sentinel parallel-syncs m 1"}
	configcheck.Config{IsSentinel: configcheck.HasSentinelLines(lines), Lines: lines}.Refusals(&p)
	testkit.Equal(t, "checked lines", p.lines, []string{"include x", "", configcheck.TakeHostNames})
}

func TestDescribe(t *testing.T) {
	const certain, uncertain = "a can't start: the server refuses ", "a may be unable to start…"
	for _, c := range []struct{ version, line, want string }{
		{"Redis 7.2", "maxmemory 1x", certain + "`maxmemory 1x` (f:1) with \"No\". Correct…"},
		{"Redis 7.2", "appendonly true", certain + "`appendonly true` (f:1). Write \"yes\"…"},
		{"Redis 7.2", "requirepass sesame", certain + "`requirepass` (f:1)…"},
		{"Redis 7.2", "sesame", certain + "a line (f:1)…"},
		{"Redis 7.2", "user ann sesame", certain + "`user` (f:1) with \"Error in user declaration\"…"},
		{"Redis 7.2", "maxmemory ${SIZE}", uncertain},
		{"", `"MAXMEMORY" '1x'`, certain + "`maxmemory 1x`…"},
		{"", "\ufeffport 1", "a can't start: `port` (f:1) has a byte order mark…"},
		{"Redis 8.0", "maxmemory 1x", certain + "…"},
		{"Redis 8.0", "unheard-of 1", uncertain},
		{"Redis 6.2", "unheard-of 1", uncertain},
		{"Redis 5.0", "maxmemory 1x", uncertain},
		{"Redis 5.0", "sentinel monitor m", certain + "`sentinel monitor`…"},
		{"Redis 99.0", "maxmemory 1x", uncertain},
		{"", "sentinel monitor m db 1 2", uncertain},
	} {
		file := configcheck.Config{Version: c.version, Lines: []string{c.line}}
		bad := file.Describe(view.ConfigError{Line: 1, Reason: "No."})
		testkit.Match(t, c.version+": "+c.line, bad.Text("a", "f:1"), c.want)
	}
}

func TestMasked(t *testing.T) {
	for line, want := range map[string]string{
		"# old password": "", "port 1": "port 1", "sentinel myid ab": "sentinel myid ab",
		`requirepass "a1 x"`: `requirepass "00 Z"`, "requirepas x": "requirepas Z",
		"sentinel auth-pass m x": "sentinel auth-pass m Z", "user ann on >x ~*": "user ann on >Z ~*",
		`"REQUIREPASS" x`: "requirepass Z", `'sentinel' "auth-pass" m x`: "sentinel auth-pass m Z",
		`"user" ann "\x3ex"`: "user ann >Z", `"masterauth" "x`: `masterauth Z "`, `"requirepass x"`: `"requirepass Z"`,
	} {
		testkit.Equal(t, line, configcheck.Config{Lines: []string{line}}.Masked().Lines[0], want)
	}
}

func TestFileLinesTakesOnlyWholeFiles(t *testing.T) {
	for _, c := range []struct {
		name, more string
		want       bool
	}{
		{"a.txt", "# a comment", true}, {"a.txt", "maxmemry 1", true}, {"a.txt", "thanks a lot", false},
		{"a.conf", "frontend x", true}, {"a.conf", "frontend x\nupstream y", false},
		{"a.conf", "???", true}, {"a.conf", "...", false},
	} {
		lines := configcheck.FileLines(c.name, "port 1\nhz 1\n"+c.more)
		testkit.Equal(t, c.name+" with "+c.more+" is taken", lines != nil, c.want)
	}
}

func TestOnlyTimelessRefusalsConvictRedis6(t *testing.T) {
	for _, c := range []struct {
		line, reason string
		want         bool
	}{
		{"hz 1e3", "argument couldn't be parsed into an integer", false},
		{"appendonly true", "argument must be 'yes' or 'no'", true},
		{"maxmemory 1gb # a comment", "wrong number of arguments", true},
	} {
		file := configcheck.Config{Version: "Redis 6.2", Lines: []string{c.line}}
		testkit.Equal(t, c.line, file.Describe(view.ConfigError{Line: 1, Reason: c.reason}).IsCertain, c.want)
	}
}
