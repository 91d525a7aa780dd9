package carry

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/node/engine/config"
	"redislab/node/redis/version"
)

var update = flag.Bool("update", false, "write table.jsonl")

// ofMachine matches what concerns addresses, the process or its log, which the lab decides.
var ofMachine = regexp.MustCompile(`port$|^(tls|syslog|enable|oom|unixsocket|tcp-backlog|daemonize|supervised|loglevel|protected-mode|speaks)|` +
	`proc-title|logo|crash-log|exit-on-panic|^cluster-(enabled|preferred-endpoint-type)$`)

func TestTableIsTheNodes(t *testing.T) {
	var want strings.Builder
	for _, info := range config.Table(version.All) {
		r := row{Names: append([]string{info.Name}, info.Aliases...), Lacking: map[string]string{}}
		for _, v := range version.Spoken() {
			for _, name := range r.Names {
				_, err := config.ParseFor(v, []string{"-"}, strings.NewReader(name+" 1\n"), func(string) ([]byte, error) { return nil, nil })
				if _, has := configGet(v, name); !has && !info.FileOnly && err != nil { // a retired directive is still accepted
					r.Lacking[name] = strings.TrimSpace(r.Lacking[name] + " " + v.String())
				}
			}
		}
		isText := slices.Contains([]string{"string", "addresses", "directory", "host and port", "line"}, info.Kind)
		if info.Effect != config.Kept && !isText && !ofMachine.MatchString(info.Name) {
			r = row{r.Names, r.Lacking, info.Kind, info.Values, info.Min, info.Max, !info.Mutable, map[string]string{}}
			for _, v := range version.Spoken() {
				if value, has := configGet(v, info.Name); has {
					r.Defaults[value] = strings.TrimSpace(r.Defaults[value] + " " + v.String())
				}
			}
		}
		if err := json.NewEncoder(&want).Encode(r); err != nil {
			t.Fatal(err)
		}
	}
	if *update {
		if err := os.WriteFile("table.jsonl", []byte(want.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if strings.ReplaceAll(tableText, "\r", "") != want.String() {
		t.Error("table.jsonl is out of date: go test ./lab/evidence/carry -run Table -update")
	}
}

func configGet(v version.Version, name string, lines ...string) (string, bool) {
	text := ""
	for _, line := range lines {
		text += name + " " + cmp.Or(line, `""`) + "\n"
	}
	set, err := config.ParseFor(v, []string{"-"}, strings.NewReader(text), nil)
	if err != nil || len(set.Get(name)) == 0 {
		return "", false
	}
	return set.Get(name)[0].Value, true
}

func TestValuesAreTheNodes(t *testing.T) {
	cases := [][]string{
		{"appendonly", "no", "YES"}, {"appendonly", "true"}, {"appendfsync", "often"}, {"maxmemory", "2G"}, {"maxmemory", "1.5gb"},
		{"repl-timeout", "0"}, {"repl-timeout", "1m"}, {"maxmemory-clients", "5%"}, {"save", "1 2", "", "3 4", "5 6"}, {"save", ""},
		{"client-output-buffer-limit", "replica 1mb 1kb 3", "pubsub 0 0 0"}, {"client-output-buffer-limit", "0 0 0 0"},
	}
	for name := range table() {
		if value, has := Default(version.All, name); has {
			cases = append(cases, []string{name, value})
		}
	}
	for _, c := range cases {
		want, isValid := configGet(version.All, c[0], c[1:]...)
		if got, ok := Value(c[0], c[1:]...); ok != isValid || ok && got != want {
			t.Errorf("%q = %q, %v; want %q, %v", c, got, ok, want, isValid)
		}
	}
}

func TestApply(t *testing.T) {
	var f Filter
	for _, c := range [][2]string{
		{"requirepass hunter2", "{requirepass [secret-1]}"},
		{"primaryauth other", "{masterauth [secret-2]}"},
		{fmt.Sprintf("user default on #%x ~shop:* +GET", sha256.Sum256([]byte("hunter2"))), "{user [default on >secret-1 ~secret-3 +get]}"},
		{"SENTINEL auth-pass shop hunter2", "{sentinel auth-pass [shop secret-1]}"},
		{"slave-priority 0", "{replica-priority [0]}"},
		{"loadmodule /x.so", "{loadmodule []}"},
		{"requirepass two words", ""}, {"dir /data", ""}, {"bind 10.0.0.1", ""}, {"enable-debug-command yes", ""}, {"hz /x", ""},
	} {
		if d, ok := f.Apply(strings.Fields(c[0])); ok != (c[1] != "") || ok && fmt.Sprintf("{%s %v}", d.Name, d.Args) != c[1] {
			t.Errorf("%s = %v, %v; want %q", c[0], d, ok, c[1])
		}
	}
}
