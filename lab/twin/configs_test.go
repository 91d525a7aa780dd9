package twin_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"redislab/lab/twin"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

// load writes files into a folder, and returns their twin.
func load(t *testing.T, input files, o twin.Options) *twin.Twin {
	t.Helper()
	dir := t.TempDir()
	for name, text := range input {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	tw, err := twin.Load(o, dir)
	check(t, err)
	return tw
}

func whatIf(t *testing.T, tw *twin.Twin, changes ...string) *twin.Report {
	t.Helper()
	r, err := tw.WhatIf(t.Context(), simulator(t), changes...)
	check(t, err)
	return r
}

// server is a Compose file with one server, and its redis.conf.
func server(image, config string) files {
	return files{"redis.conf": config, "compose.yaml": "services:\n  db:\n    image: " + image +
		"\n    command: [" + strings.SplitN(strings.TrimPrefix(image, "valkey/"), ":", 2)[0] + "-server, /r.conf]\n    volumes: [./redis.conf:/r.conf]\n"}
}

func TestLinesThatKeepANodeFromStarting(t *testing.T) {
	const sentinel = "port 26379\nsentinel monitor shop 10.0.0.1 6379 1\n"
	alone := func(lines string) files {
		return files{"redis.conf": "port 6379\nbind 10.0.0.1\nappendonly yes\n" + lines}
	}
	watched := func(lines string) files { return alone("").plus("sentinel.conf", sentinel+lines) }
	for name, c := range map[string]struct {
		input files
		want  string
	}{
		"a switch that is true":        {server("redis:7.2", "appendonly true\n"), "^db can't start.*`appendonly true`. Write \"yes\""},
		"a size with a fraction":       {server("valkey/valkey:8.1", "maxmemory 1.5gb\n"), "^db can't start.*`maxmemory 1.5gb`"},
		"a typo":                       {server("redis:7.0", "apendonly yes\n"), "^db can't start.*`apendonly`"},
		"a later version's directive":  {server("redis:7.2", "repl-rdb-channel no\n"), "^db can't start.*repl-rdb-channel"},
		"which that version takes":     {server("redis:8.6", "repl-rdb-channel no\n"), "^$"},
		"which may be hidden":          {server("redis:8.0", "repl-rdb-channel no\n"), "^db may be unable"},
		"a future version's directive": {server("redis:12.0", "brand-new yes\n"), "^db may be unable to start.*brand-new"},
		"Valkey's spelling":            {server("valkey/valkey:8.0", "primaryauth hunter2\n"), "^$"},
		"modules and jemalloc":         {alone("loadmodule /x.so\njson.depth 3\nsearch-timeout 5\nactivedefrag yes\nuser app on +json.get\n"), "^$"},
		"a comment after a value":      {alone("maxclients 100 # enough\n"), "can't start.*`maxclients` \\(.*redis.conf:4\\)"},
		"two bad lines":                {alone("appendfsync often\nrequirepass hunter2 too\n"), "(?s)`appendfsync often`.*`requirepass`"},
		"a byte order mark":            {alone("\ufeffhz 5\n"), "can't start.*byte order mark"},
		"a comment in GBK":             {alone("# \xd7\xa2\xca\xcd\n'hz' x\n"), "can't start.*`hz x`"},
		"a bad rule":                   {alone("user app on hunter2\n"), "can't start.*`user`"},
		"a sentinel's line":            {watched("sentinel dir /tmp\n"), "can't start.*`sentinel dir` \\(.*sentinel.conf:3\\).*Unrecognized"},
		"another master's name":        {watched("sentinel auth-pass mymaster hunter2\n"), "can't start.*`sentinel auth-pass`.*No such master"},
		"a rewritten file": {watched("sentinel myid " + strings.Repeat("a", 40) + "\nsentinel config-epoch shop 3\nsentinel leader-epoch shop 3\n" +
			"sentinel current-epoch 3\nuser default on nopass sanitize-payload ~* &* +@all\nlatency-tracking-info-percentiles 50 99 99.9\n"), "^$"},
		"a monitor without a quorum": {watched("").plus("s2.conf", "port 2\nsentinel monitor shop 10.0.0.1 6379\nsentinel current-epoch 1\n"), "^s2 can't start"},
		"a misspelt monitor":         {watched("").plus("s2.conf", "port 26380\nsentinel monitr shop 10.0.0.1 6379 1\n"), "may be unable.*`sentinel monitr`"},
		"a replica that is left out": {watched("").plus("r.conf", "port 6380\nbind 10.0.0.2\nreplicaof 10.0.0.1\n"), "may be unable.*`replicaof`"},
		"a paste":                    {files{"redis.conf": "$ cat redis.conf\nport 6379\nbind 10.0.0.1\nappendonly yes\n...\n"}, "^$"},
	} {
		t.Run(name, func(t *testing.T) {
			texts, err := twin.CheckStart(t.Context(), load(t, c.input, twin.Options{}), simulator(t))
			check(t, err)
			if got := strings.Join(texts, "\n"); !regexp.MustCompile(c.want).MatchString(got) || strings.Contains(got, "hunter2") {
				t.Errorf("got %q, want %s and no password", got, c.want)
			}
		})
	}
}

func TestAMasterThatCannotStartFails(t *testing.T) {
	tw := load(t, server("redis:7.2", "maxmemory lots\nrequirepass hunter2\n"), twin.Options{Anonymize: true})
	r := whatIf(t, tw)
	data, err := json.Marshal(r)
	check(t, errors.Join(err, r.Save(t.TempDir())))
	if r.Verdict != verdict.Failed || len(r.Flaws) != 1 || regexp.MustCompile(`hunter2|\bdb\b`).Match(data) {
		t.Errorf("got %s, want one flaw that fails, without the name or the password", data)
	}
	if topology, err := r.Twin.Topology(); err == nil {
		t.Errorf("topology = %v, want an error", topology)
	}
}

func TestAFlawFailsThoughWritesComeBack(t *testing.T) {
	testset.All.Only(t)
	r := whatIf(t, load(t, pair("", "", "").plus("sentinel-3.conf", "sentinel pidfile /run/s.pid\n"), twin.Options{}))
	if r.Verdict != verdict.Failed || len(r.Findings()) > 0 || fmt.Sprint(r.Flaws[0].CannotStart) != "[sentinel-3]" {
		t.Errorf("got %v %s, want only the flaw of sentinel-3", r.Flaws, summary(r))
	}
}

func TestFilesThatTakeNoWritesFail(t *testing.T) {
	testset.All.Only(t)
	r := whatIf(t, load(t, server("redis:7.2", "min-replicas-to-write 1\n"), twin.Options{}))
	if got := fmt.Sprint(r.Flaws, summary(r)); r.Verdict != verdict.Failed || !regexp.MustCompile(`(?s)NOREPLICAS.*min-replicas-to-write 0`).MatchString(got) {
		t.Errorf("got %s, want a flaw and its fix", got)
	}
}
