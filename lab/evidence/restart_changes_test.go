package evidence_test

import (
	"strings"
	"testing"

	"redislab/lab/evidence"
	"redislab/lab/inproc"
)

func TestWhatARestartWouldChange(t *testing.T) {
	const (
		runs   = "config_file:/etc/redis.conf\naof_enabled:0\n"
		wasSet = "cmdstat_config|set:calls=1\n"
		logins = "cmdstat_auth:calls=3,failed_calls=0\n"
	)
	for _, c := range []struct {
		name         string
		reply, other string // of the first replica, and of the second
		file, others string
		want         string
	}{
		{name: "the files agree"},
		{name: "AOF is on by a command", reply: "aof_enabled:1\n" + wasSet, want: "file-differs?"},
		{name: "AOF is on by the command line", reply: "aof_enabled:1"},
		{name: "one file has lost AOF", reply: "aof_enabled:1", other: "aof_enabled:1", others: "appendonly yes",
			want: "file-differs latent"},
		{name: "a password only in memory", reply: logins + wasSet, want: "file-differs?"},
		{name: "a password on the command line", reply: logins},
		{name: "a user only in memory", reply: "cmdstat_acl|setuser:calls=1\n", want: "file-differs?"},
		{name: "a saved user", reply: "cmdstat_acl|setuser:calls=1\ncmdstat_acl|save:calls=1\n"},
		{name: "an edit that bars a replica", reply: setting(2, "replica-priority", "100"), file: "slave-priority 0",
			want: "file-differs?"},
		{name: "a priority raised without a rewrite", reply: wasSet + setting(2, "replica-priority", "100"),
			file: "replica-priority 0", want: "file-differs latent"},
		{name: "a harmless priority", reply: wasSet + setting(2, "replica-priority", "100"), file: "replica-priority 50"},
		{name: "command lines that override all files",
			reply: setting(2, "protected-mode", "no"), other: setting(3, "protected-mode", "no"),
			file: "protected-mode yes", others: "protected-mode yes"},
	} {
		info := func(more string) string {
			if strings.Contains(more, "aof_enabled") {
				return strings.Replace(runs, "aof_enabled:0\n", more, 1)
			}
			return runs + more
		}
		input := deployment{servers: []string{"", info(c.reply), info(c.other)}, quorum: 2}.files()
		input["10.0.0.2/redis.conf"] = "port 6379\nbind 10.0.0.2\nhz 10\n" + c.file
		input["10.0.0.3/redis.conf"] = "port 6379\nbind 10.0.0.3\nhz 10\n" + c.others
		r := explainWith(t, evidence.Input{Checker: new(inproc.Backend)}, input)
		if got := tenses(r); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestFileOfALoneServer(t *testing.T) {
	const reply = "10.0.0.1:6379> INFO ALL\n# Server\nredis_version:7.0.15\ntcp_port:6379\n" +
		"config_file:/etc/redis.conf\n# Persistence\naof_enabled:1\n# Replication\nrole:master\nconnected_slaves:0\n"
	for file, want := range map[string]string{
		"port 6379\nappendonly no":  "file-differs latent",
		"hz 10\nappendonly no":      "file-differs latent",
		"port 6379\nappendonly yes": "",
		"port 6380\nappendonly no":  "", // of another server
	} {
		input := map[string]string{"info.txt": reply, "redis.conf": file}
		r := explainWith(t, evidence.Input{Checker: new(inproc.Backend)}, input)
		if got := tenses(r); got != want {
			t.Errorf("%q: got %q, want %q", file, got, want)
		}
	}
}

func TestSentinelFileFromBeforeTheFailover(t *testing.T) {
	d := loadRecordings(t)[0]
	const name = "conf/sentinel-1/sentinel.conf"
	host, _, _ := strings.Cut(d.Masters[0], ":")
	d.confs[name] = strings.Replace(d.confs[name], " "+host+" 6379 2", " 10.20.4.11 6379 2", 1)
	r := explain(t, merged(d.replies, d.confs))
	if got := tenses(r); got != "file-differs?" {
		t.Errorf("got %q, want a question about the file", got)
	}
}
