package deploy_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
)

// testCase is an input and the patterns, one a line, that its description must match, or must not after a "!".
// In files, a line "-- NAME" begins a file, and "-- NAME TARGET" is a link. Every password is hunter2.
type testCase struct{ name, files, want string }

func describe(d *deploy.Deployment) string {
	text := fmt.Sprintf("%d processes, files %v, pods %v\n%v\n", len(d.Processes), d.Files, d.Pods, d.Assumptions)
	for _, flaw := range d.Flaws {
		text += "flaw " + flaw.Text.En + "\n"
		if flaw.CannotStart != nil {
			text += fmt.Sprintln("exits", flaw.CannotStart)
		}
	}
	for _, u := range d.Unmodelled {
		if u.BearsOn == deploy.OnlyStart {
			text += fmt.Sprintln("start", u.Key, u.Why.En)
		} else {
			text += fmt.Sprintln("unmodelled", u.Key, u.BearsOn, u.On)
		}
	}
	for _, p := range d.Processes {
		if p.Unreached != nil {
			text += fmt.Sprintln("cut", p.Name, p.Unreached)
		}
		text += fmt.Sprintf("%s: %s master=%s slots=%v watches=%v at=%s/%s restarted=%t %v %v %v\n",
			p.Name, p.Version, p.Master, p.Slots, p.Watches, p.Zone, p.Host, p.IsRestarted, p.Platform, p.Addrs, p.Directives)
	}
	if d.Refusal != nil {
		text += "refused " + d.Refusal.Error()
	}
	return filepath.ToSlash(text)
}

func writeFiles(t *testing.T, files string) {
	dir := filepath.Join(t.TempDir(), "input")
	for _, file := range strings.Split("\n"+files, "\n-- ")[1:] {
		header, text, _ := strings.Cut(file, "\n")
		name, target, isLink := strings.Cut(header, " ")
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			t.Fatal(err)
		}
		if isLink {
			if err := os.Symlink(target, name); err != nil {
				t.Skip(err)
			}
		} else if err := os.WriteFile(name, []byte(text+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
}

func check(t *testing.T, paths string, cases []testCase) {
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			writeFiles(t, c.files)
			d, err := deploy.Read(strings.Fields(paths)...)
			if err != nil {
				t.Fatal(err)
			}
			got, want := describe(d), c.want+"\n!refused"
			texts := d.Assumptions
			for _, flaw := range d.Flaws {
				texts = append(texts, flaw.Text)
			}
			messages := say.Join(texts, "", "")
			if !strings.Contains(want, "flaw") {
				want += "\n!^flaw"
			}
			if d.Refusal != nil && strings.HasPrefix(c.want, "refused") {
				want, messages = c.want+"\n^0 processes\nrun `redislab (collect|whatif)", say.Textf("%v", "%v", d.Refusal)
			}
			for line := range strings.Lines(want) {
				pattern, isBanned := strings.CutPrefix(strings.TrimSpace(line), "!")
				if regexp.MustCompile("(?m)"+pattern).MatchString(got) == isBanned {
					t.Errorf("got\n%s\nwant %s", got, line)
				}
			}
			if both := messages.En + messages.Zh; strings.Contains(both, "hunter2") || strings.Contains(both, "%!") {
				t.Errorf("messages = %q, want no password and no wrong verb", both)
			}
		})
	}
}

func TestOtherFiles(t *testing.T) {
	check(t, ". -", []testCase{
		{"evidence", "-- a.log\nReady\n-- redis.conf\nrequirepass $ABC\n-- go.sh\nredis-server redis.conf", `0 processes, files \[\]`},
		{"no Redis", "-- compose.yml\nservices: {db: {image: postgres}}", "0 processes"},
		{"operator", "-- a.yaml\nkind: RedisReplication", "refused a.yaml.*operator"},
		{"workload", "-- a.yaml\nkind: StatefulSet\nspec:\n- image: redis:7", "refused a.yaml: Kubernetes"},
		{"template", "-- redis.conf.j2\nport {{ port }}", "refused redis.conf.j2.*template"},
		{"script", "-- up\n#!/bin/sh\nredis-server \\\n --port 7000", "refused up: this script"},
		{"managed", "-- a.tf\nresource \"aws_elasticache_cluster\" \"a\" {}", "refused a.tf.*managed"},
		{"two deployments", master + "\n-- b/compose.yml\nservices: {b: {image: redis}}", "refused b/compose.yml, compose.yml.*name"},
		{"single server aside", server("") + "\n-- b/compose.yml\nservices: {b: {image: redis}}", "2 processes\nout: b/compose.yml"},
		{"default file", server("") + "\n-- compose.test.yml\nservices: {b: {image: redis}, c: {image: redis}}", "^a: \nname it: compose.test.yml"},
		{"production's file", server("") + "\n-- compose.prod.yml\nservices: {b: {image: redis}, c: {image: redis}}", "refused.*separate"},
		{"script connects", server("") + "\n-- a.sh\nredis-cli replicaof a 6379", "refused a.sh"},
		{"pods alone", podTables, `pods \[{x-redis-node-0 10.1.0.1 h1 east} {x-redis-node-1 10.1.0.2 h2 west}\]`},
	})
}

func TestNothingOutsideIsRead(t *testing.T) {
	t.Setenv("OUTSIDE", "7777")
	outside := "\n-- ../r.conf\nport 7777\n-- ../env\nOUTSIDE=7777" +
		"\n-- ../c.yml\nservices: {c: {image: redis}}\n-- ../Dockerfile\nFROM redis"
	cases := []testCase{
		{"mount", server("command: /r.conf, volumes: ['../r.conf:/r.conf']"), "refused.*outside the input"},
		{"link", server("command: /r.conf, volumes: ['./r.conf:/r.conf']") + "\n-- r.conf ../r.conf", "refused.*outside the input"},
		{"linked folder", server("command: /c/r.conf, volumes: ['./c:/c']") + "\n-- c ..", "refused.*outside the input"},
		{"Redis include", server("command: --include /c/../r.conf, volumes: ['.:/c']"), "refused.*no file of the input"},
		{"env_file", server("env_file: ../env"), "refused.*outside the input"},
		{"linked .env", server("command: --port $OUTSIDE") + "\n-- .env ../env", "refused.*OUTSIDE is unknown"},
		{"shell's environment", server("command: sh -c 'redis-server --port $$OUTSIDE'"), "refused.*OUTSIDE"},
		{"extends", server("extends: {file: ../c.yml, service: c}"), "refused.*extends"},
		{"include", master + "\ninclude: [../c.yml]", "refused.*include"},
		{"label_file", server("label_file: ../missing"), "2 processes"},
		{"secret", server("command: redis-server /run/secrets/s, secrets: [s]") + "\nsecrets: {s: {file: ../r.conf}}", "refused.*outside"},
		{"build", master + "\n  redis: {build: ..}", "refused.*outside the input"},
	}
	for i := range cases {
		cases[i].files += outside
	}
	check(t, ".", cases)
	check(t, "compose.yml", cases)
}

func TestNamedFilesMerge(t *testing.T) {
	check(t, "z.yml a.yml", []testCase{
		{"Compose", "-- z.yml\nservices:\n  a: {image: redis, command: --port 1}\n-- a.yml\nservices:\n  a: {command: --port 2}",
			`\[a:2\]`},
		{"Helm", "-- z.yml\nreplica: {replicaCount: 5}\nsentinel: {enabled: true}\n-- a.yml\nreplica: {replicaCount: 2}", "^4 processes"},
	})
}
