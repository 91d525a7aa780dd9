package deploy_test

import (
	"regexp"
	"strings"
	"testing"

	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
)

func TestComposeChanges(t *testing.T) {
	on := func(c deploy.Change, names ...string) []deploy.Change {
		c.On = names
		return []deploy.Change{c}
	}
	aof, fixedIPs := setting("appendonly", "yes"), []deploy.Change{{Kind: deploy.UseFixedIPs}}
	downAfter := on(setting("sentinel down-after-milliseconds", "900"), "b")
	const (
		slower  = `\[sentinel down-after-milliseconds m 900\]`
		bitnami = "-- compose.yml\nservices:\n  a: {image: 'bitnami/redis:7.2', environment: [REDIS_PASSWORD=hunter2, REDIS_REPLICATION_MODE=master]}" +
			"\n  b: {image: 'bitnami/redis-sentinel:7.2', environment: {REDIS_MASTER_HOST: a}}"
	)
	three := func(keys string) (text string) {
		for _, n := range []string{"0", "1", "2"} {
			text += strings.ReplaceAll("\n  n#: {"+keys+"}", "#", n)
		}
		return "-- compose.yml\nservices:" + text
	}
	for _, c := range []struct {
		name, files string
		changes     []deploy.Change // nil for the fixes of the flaws
		want        string          // as in testCase, for the steps and the changed deployment
	}{
		{"no command", server(""), on(aof, "b"), "under b, set `command: redis-server --appendonly yes`\n^b: .*appendonly yes\n!^a: .*appendonly"},
		{"flag", server("command: [redis-server, --appendonly, 'no']"), on(aof, "b"), "change `appendonly`\n^b: .*appendonly yes\n!appendonly no"},
		{"list", server("command: [redis-server, --hz, '5']"), on(aof, "b"), `appendonly yes\] \[hz 5`},
		{"inline", script("sleep 1; exec redis-server"), on(aof, "b"), "^b: .*appendonly yes"},
		{"quoted", server(`command: 'sh -c "redis-server /r"', volumes: ['./r:/r']`) + "\n-- r\nhz 5", on(aof, "b"), `hz 5\] \[appendonly yes`},
		{"file", server("command: redis-server /r, volumes: ['./r:/r']") + "\n-- r\n# appendonly no\nappendonly no", on(aof, "b"), "In r, change\n!appendonly no"},
		{"shared file", server("command: redis-server /r, volumes: ['./r:/r']") + "\n  c: {extends: b, command: redis-server /r}\n-- r\nappendonly no",
			on(aof, "b"), "^b: .*appendonly yes\n!^c: .*appendonly yes"},
		{"alias", strings.Replace(server("")+"\n  c: *b", "b: {", "b: &b {", 1), on(aof, "c"), "^c: .*appendonly yes\n!^b: .*appendonly"},
		{"override", server("command: --hz 1") + "\n-- compose.override.yml\nservices: {b: {command: --hz 2}}", on(aof, "b"),
			`In compose.override.yml.*` + "\n" + `hz 2\] \[appendonly yes`},
		{"script", mounted("exec redis-server --hz 5"), on(aof, "b"), "In go.sh, add\n^b: .*appendonly yes"},
		{"here document", script("cat >s <<E\n" + monitor + "\nE\nredis-sentinel s"), downAfter, slower},
		{"echo", script("echo 'sentinel resolve-hostnames yes' >s && echo 'sentinel monitor m a 6379 2' >>s && redis-sentinel s"), downAfter, slower},
		{"printf", script(`printf 'sentinel resolve-hostnames yes\nsentinel monitor m a 6379 2\n' >s; redis-sentinel s`), downAfter, slower},
		{"quorum", built("redis:7.2", strings.Replace(monitor, " 2", " $N", 1), `sed -i "s/\$N/$N/" /etc/r/s.conf; exec "$@"`),
			on(setting("sentinel quorum", "1"), "b"), "In s.conf, change\n{m a 1}"},
		{"Bitnami's variable", bitnami, downAfter, "REDIS_SENTINEL_DOWN_AFTER_MILLISECONDS=900\nmymaster 900"},
		{"Bitnami's flags", bitnami, on(setting("hz", "5"), "a"), "REDIS_EXTRA_FLAGS\n^a: .*hz 5"},
		{"Bitnami's password", bitnami, []deploy.Change{{Kind: deploy.MatchPasswords}}, "REDIS_MASTER_PASSWORD=PASSWORD\nauth-pass mymaster hunter2"},
		{"Bitnami's IP", bitnami, fixedIPs, "REDIS_MASTER_HOST=172.30.0.101\n{mymaster a 2}\n!names:"},
		{"fixed IPs", watchedPair("", ""), fixedIPs, "subnet: 172.30.0.0/24\nIn c/s.conf\nreplicaof 172.30.0.101 6379\n{m a 2}\n!names:"},
		{"passwords", watchedPair("command: --requirepass hunter2", ""), []deploy.Change{{Kind: deploy.MatchPasswords}},
			"^a: .*masterauth hunter2\n^b: .*requirepass hunter2.*masterauth hunter2\nauth-pass m hunter2"},
		{"replica and sentinels", "-- compose.yml\nservices:\n  a: {image: 'redis:7.2', command: --requirepass hunter2}",
			[]deploy.Change{{Kind: deploy.AddReplicas, Count: 1}, {Kind: deploy.AddSentinels, Count: 3}},
			"^5 proc\n^replica-1: .*master=a.*masterauth hunter2\n^sentinel-3: .*{mymaster a 2}.*rejoin:file.*auth-pass mymaster hunter2\n!names:"},
		{"cluster's replicas", three("image: 'redis:7.2', command: --cluster-enabled yes, volumes: ['d#:/data'], ports: ['700#:6379']") +
			"\n  init: {image: redis, command: redis-cli --cluster create n0:6379 n1:6379 n2:6379 --cluster-replicas 0 --cluster-yes}",
			[]deploy.Change{{Kind: deploy.AddReplicas, Count: 1}}, "^6 proc\n^n0-replica: .*master=n"},
		{"Bitnami's cluster", three("image: bitnami/redis-cluster, environment: [REDIS_PASSWORD=hunter2, REDIS_NODES=n0 n1 n2, "+
			"REDIS_CLUSTER_REPLICAS=0, 'REDIS_CLUSTER_CREATOR=${C#:-no}']") + "\n-- .env\nC2=yes",
			[]deploy.Change{{Kind: deploy.AddReplicas, Count: 1}}, "^6 proc\n^n0-replica: .*master=n"},
		{"external network", strings.Replace(watchedPair("", ""), "services:", "networks: {default: {external: true, name: x}}\nservices:", 1), fixedIPs,
			"docker network create --subnet 172.30.0.0/24 x\n!names:"},
		{"volume", server("tmpfs: [/data]"), on(deploy.Change{Kind: deploy.KeepData}, "b"), "b-data:/data\n^b: .*disk:kept"},
		{"two flaws", sentinels("./s.conf:/c/s.conf:ro", "sentinel monitor m a 6379 2"), nil, "^3 proc\n^b-2: .*rejoin:file"},
		{"same ID", sentinels("./s.conf:/c/s.conf", monitor+"\nsentinel myid abc"), nil, "remove `sentinel myid`\n!myid abc"},
		{"master can't start", server("command: --daemonize yes"), nil, "^2 proc"},
		{"virtual IP", watchedPair("deploy: {endpoint_mode: vip}", ""), nil, "under a, add `endpoint_mode: dnsrr`\n!^cut"},
	} {
		t.Run(c.name, func(t *testing.T) {
			writeFiles(t, c.files)
			d, err := deploy.Read(".")
			if err != nil {
				t.Fatal(err)
			}
			for _, flaw := range d.Flaws {
				c.changes = append(c.changes, flaw.Fix...)
			}
			var steps []say.Text
			for _, change := range c.changes {
				more, changed := d.Apply(change)
				steps, d = append(steps, more...), changed
			}
			text := say.Join(steps, "\n", "\n")
			got := text.En + "\n" + describe(d)
			for line := range strings.Lines(c.want + "\n!^flaw") {
				pattern, isBanned := strings.CutPrefix(strings.TrimSpace(line), "!")
				if regexp.MustCompile("(?m)"+pattern).MatchString(got) == isBanned {
					t.Errorf("got\n%s\nwant %s", got, line)
				}
			}
			if both := text.En + text.Zh; strings.Contains(both, "hunter2") || strings.Contains(both, "%!") {
				t.Errorf("steps = %q, want no password and no wrong verb", both)
			}
		})
	}
}

func setting(directive, value string) deploy.Change {
	return deploy.Change{Kind: deploy.SetDirective, Directive: directive, Value: value}
}
