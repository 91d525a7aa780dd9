package deploy_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"redislab/lab/say"
	"redislab/lab/twin/internal/deploy"
)

const restarts = deploy.Restart | deploy.RollingRestart

const (
	bitnamiValues  = "-- values.yaml\n# bitnami/redis\n"
	sentinelValues = bitnamiValues + "sentinel: {enabled: true}\n"
	haValues       = "-- values.yaml\n# dandydeveloper/redis-ha\nreplicas: 3\n"
	clusterValues  = "-- values.yaml\n# bitnami/redis-cluster\n"
	parentChart    = "-- Chart.yaml\nname: shop\napiVersion: v2\ndependencies: [{name: redis, repository: '@bitnami', condition: redis.enabled}]\n"
)

const podTables = `
-- pods.txt
NAME             READY   STATUS    RESTARTS     AGE   IP         NODE   NOMINATED NODE
x-redis-node-0   2/2     Running   1 (2h ago)   3d    10.1.0.1   h1     <none>
x-redis-node-1   2/2     Running   0            3d    10.1.0.2   h2     <none>
-- nodes.txt
NAME   STATUS   ROLES    AGE   VERSION   ZONE
h1     Ready    <none>   9d    v1.30.0   east
NAME   STATUS   ROLES    AGE   VERSION   LABELS
h2     Ready    <none>   9d    v1.30.0   a=b,topology.kubernetes.io/zone=west`

func TestHelm(t *testing.T) {
	const values, ha = "-- values.yaml\n", "-- values.yaml\nsentinel: {enabled: true}\n"
	const install = "\n-- Makefile\nV := values.yaml\nup:\n\thelm install x bitnami/redis \\\n -f $(V)"
	check(t, ".", []testCase{
		{"sentinel", ha + "replica: {replicaCount: 2, persistence: {enabled: false}}" + podTables,
			"^x-redis-node-1: .*master=x-redis-node-0.*west/h2.*emptydir.*rejoin:sentinels" +
				"\n-1-sentinel: .*{mymaster x-redis-node-0 2}.*60000"},
		{"other pods", ha + podTables, "refused.*3 pods"},
		{"nested", values + "valkey: {architecture: replication}", "^valkey-replicas-2: Valkey.*master=valkey-primary-0.*rejoin:first"},
		{"alias", values + "cache: {cluster: {nodes: 3, replicas: 0}}\n-- Chart.yaml\napiVersion: v2\n" +
			"dependencies: [{name: redis-cluster, alias: cache, repository: '@bitnami'}]", "^3 processes\n10923-16383"},
		{"redis-ha", values + "hardAntiAffinity: true\nredis: {config: {save: '\"\"'}}", `server-2: .*synced.*to-write 1.*\[save \]`},
		{"Flux", "-- r.yaml\napiVersion: v2\nkind: HelmRelease\nspec: {chart: {spec: {chart: redis, sourceRef: {name: bitnami}}}}",
			"^4 proc"},
		{"Argo", "-- r.yaml\napiVersion: v1\nspec: {source: {chart: redis-ha, repoURL: dandy, helm: {values: 'replicas: 5'}}}", "^10 proc"},
		{"a repeated key", ha + "replica: {replicaCount: 5}\nreplica: {replicaCount: 2}", "^4 proc"},
		{"old keys", values + "# bitnami/redis\ncluster: {enabled: true, slaveCount: 1}\nslave: {command: /run.sh}", "^2 proc"},
		{"ignored keys", ha + "auth: {enabled: true}\ncluster: {slaveCount: 9}" + install, "^6 proc\nignores them: cluster.slaveCount"},
		{"guessed chart", ha + "replicaCount: 5", "refused.*replicaCount"},
		{"named chart", values + "metrics: {enabled: true}" + install + " --set auth.password=hunter2", "^4 proc\nin Makefile"},
		{"--set", ha + install + " --set replica.replicaCount=5", "^10 proc"},
		{"commands that differ", ha + install + "\n\thelm upgrade -i x bitnami/redis -f $(V) --set replica.replicaCount=5", "refused.*Makefile"},
		{"old version", ha + install + " --version 12.1.0", "refused.*before version 14"},
		{"own chart", ha + "-- Chart.yaml\napiVersion: v2\nname: redis", "refused.*neither"},
		{"not Redis", values + "architecture: replication\nprimary: {name: db}", "^0 processes"},
	})
}

func TestValuesAreReadAsByHelm(t *testing.T) {
	check(t, ".", []testCase{
		{"yes in a directive", haValues + "redis: {config: {appendonly: yes}}", "^0 proc\n^flaw.*appendonly. as .true.*to .\"yes\""},
		{"large number", haValues + "redis: {config: {maxmemory: 2000000}}", "^0 proc\n^flaw.*2e\\+06.*\"2000000\""},
		{"quoted", haValues + "redis: {config: {appendonly: 'yes', maxmemory: '2000000', hz: 999999}}", `appendonly yes.*hz 999999.*maxmemory 2000000`},
		{"empty", haValues + "redis: {config: {logfile: ''}}", "^0 proc\n^flaw.*without a value"},
		{"password", haValues + "redis: {config: {requirepass: 12345678}}", "^6 proc"},
		{"password in a flag", bitnamiValues + "master: {extraFlags: [--requirepass, 12345678]}", "^4 proc"},
		{"flag", bitnamiValues + "master: {extraFlags: [--lazyfree-lazy-expire, no]}", "^0 proc\n^flaw.*extraFlags. as .false"},
		{"Sentinel's number", bitnamiValues + "sentinel: {enabled: on, failoverTimeout: 1800000}", "^flaw.*first digit\nfailover-timeout mymaster 1]"},
		{"off", bitnamiValues + "architecture: standalone\nmaster: {persistence: {enabled: off}}", "^1 proc\nemptydir"},
		{"a dot is no level", bitnamiValues + "sentinel.enabled: true", "^4 proc\n" + `ignores them: sentinel\\.enabled`},
		{"null", haValues + "redis: {config: {min-replicas-to-write: null}, lifecycle: null}\nsentinel: {lifecycle: {preStop: {sleep: {seconds: 30}}}}",
			"!to-write\n!prestop:wait"},
		{"validation", sentinelValues + "architecture: standalone", "^0 proc\n^flaw Helm refuses"},
		{"two masters", clusterValues + "cluster: {nodes: 4}", "^0 proc\n^flaw.*give 2.*to .6."},
		{"redis-ha's hook", haValues, "server-0: .*prestop:request\n0-sentinel: .*prestop:none"},
		{"before its probes", haValues + "-- up.sh\nhelm install x dandy/redis-ha -f values.yaml --version 4.4.2", "server-0: .*readiness:none"},
		{"a sentinel that waits", haValues + "sentinel: {lifecycle: {preStop: {exec: {command: [sh, -c, sleep 30]}}}}", "0-sentinel: .*prestop:wait"},
		{"own file", haValues + "redis: {customConfig: 'appendonly yes'}\nro_replicas: '2'", "!to-write\nserver-2: .*priority 0\n!server-1: .*priority"},
	})
}

func TestParentCharts(t *testing.T) {
	const parent = parentChart + "-- values.yaml\nredis: {enabled: true, architecture: standalone, master: {persistence: {enabled: false}}}\n"
	const argo = "^6 proc\nserver-0: .*emptydir.*\\[save \\]"
	check(t, ".", []testCase{
		{"Argo CD", "-- values.yaml\nrepoServer: {replicas: 2}\nredis-ha: {enabled: true}", argo},
		{"Argo CD's is off", "-- values.yaml\nrepoServer: {replicas: 2}\nredis-ha: {replicas: 3}", "^0 proc"},
		{"around Argo CD", "-- Chart.yaml\napiVersion: v2\ndependencies: [{name: argo-cd}]\n-- values.yaml\nargo-cd: {redis-ha: {enabled: true}}", argo},
		{"Argo CD by Flux",
			"-- r.yaml\napiVersion: v2\nkind: HelmRelease\nspec: {chart: {spec: {chart: argo-cd}}, values: {redis-ha: {enabled: true}}}", argo},
		{"overlay", parent + "-- values-prod.yaml\nredis: {architecture: replication}", "^4 proc\nmaster-0: .*emptydir\n-f values-prod.yaml"},
		{"overlays that agree", parent + "-- values-a.yaml\nweb: 1\n-- values-b.yaml\nweb: 2", "^1 proc"},
		{"condition", parentChart + "-- values.yaml\nredis: {enabled: false}", "^0 proc"},
		{"the subchart's own values", parent + "-- charts/redis/Chart.yaml\napiVersion: v2\nname: redis\nhome: bitnami.com\n" +
			"-- charts/redis/values.yaml\narchitecture: replication\ncommonConfiguration: hz 7", "^1 proc\nhz 7"},
	})
	check(t, "prod.yaml", []testCase{{"named overlay", parent + "-- prod.yaml\nredis: {architecture: replication}", "^4 proc\nmaster-0: .*emptydir"}})
}

func mustReadValues(t *testing.T, files string) *deploy.Deployment {
	t.Helper()
	writeFiles(t, files)
	d, err := deploy.Read(".")
	if err != nil || d.Refusal != nil {
		t.Fatalf("Read: %v, %v", err, d.Refusal)
	}
	return d
}

func TestValuesThatAreNotModelled(t *testing.T) {
	type bearing = map[string]deploy.Failures
	for _, c := range []struct {
		files string
		want  bearing
	}{
		{sentinelValues + "replica: {command: [], kind: StatefulSet, terminationGracePeriodSeconds: 60, extraEnvVars: [{name: TZ}], " +
			"podLabels: {a: b}, externalMaster: {enabled: false, host: h}}\ntls: {enabled: true}\nextraDeploy: [{kind: Secret}]", bearing{}},
		{sentinelValues + "replica: {command: [hunter2], terminationGracePeriodSeconds: 5}",
			bearing{"replica.command": deploy.AnyFailure, "replica.terminationGracePeriodSeconds": deploy.RollingRestart}},
		{sentinelValues + "replica: {lifecycleHooks: {preStop: {exec: {command: [a]}}}, initContainers: [a], configuration: dir /tmp}",
			bearing{"replica.lifecycleHooks": deploy.RollingRestart, "replica.initContainers": restarts, "replica.configuration": restarts}},
		{sentinelValues + "replica: {nodeSelector: {kubernetes.io/hostname: h}}", bearing{"replica.nodeSelector.kubernetes.io/hostname": deploy.Death | deploy.Restart}},
		{sentinelValues + "commonConfiguration: {hz: 5}", bearing{"commonConfiguration.hz": deploy.AnyFailure}},
		{bitnamiValues + "sentinel: {enabled: true, image: {repository: bitnami/redis}}", bearing{"sentinel.image.repository": deploy.AnyFailure}},
		{bitnamiValues + "sentinel: {enabled: true, redisShutdownWaitFailover: false}", bearing{"sentinel.redisShutdownWaitFailover": deploy.RollingRestart}},
		{bitnamiValues + "existingConfigmap: c", bearing{"existingConfigmap": deploy.Isolation | restarts}},
		{haValues + "haproxy: {enabled: true, replicas: 1}", bearing{"haproxy.replicas": deploy.Death | deploy.Restart}},
		{haValues + "haproxy: {replicas: 1}", bearing{}},
		{"-- Chart.yaml\napiVersion: v2\nname: redis-ha\nhome: dandy\n-- values.yaml\nmine: 1\ntypo: 1\n-- templates/a.tpl\n{{ .Values.mine }}",
			bearing{"mine": deploy.AnyFailure}},
		{parentChart + "-- values.yaml\nreplica: {replicaCount: 1}", bearing{"redis": deploy.AnyFailure}},
		{clusterValues + "cluster: {init: false}", bearing{"cluster.init": deploy.AnyFailure}},
		{"-- values.yaml\nredis-ha: {replicas: 3}", bearing{"redis-ha.persistentVolume.enabled": restarts, "redis-ha.redis.config.save": restarts}},
		{parentChart + "-- values.yaml\nredis: {sentinel: {enabled: true}, existingConfigmap: c}", bearing{"redis.existingConfigmap": deploy.AnyFailure}},
	} {
		got := bearing{}
		for _, u := range mustReadValues(t, c.files).Unmodelled {
			if u.BearsOn != deploy.OnlyStart {
				got[u.Key] = u.BearsOn
			}
		}
		if fmt.Sprint(got) != fmt.Sprint(c.want) {
			t.Errorf("%s\nunmodelled = %v, want %v", c.files, got, c.want)
		}
	}
}

func TestChangesAreWrittenAsValues(t *testing.T) {
	set := func(name, value string) deploy.Change {
		return deploy.Change{Kind: deploy.SetDirective, Directive: name, Value: value}
	}
	sentinels := deploy.Change{Kind: deploy.AddSentinels, Count: 3}
	for _, c := range []struct {
		files       string
		change      deploy.Change
		steps, want string // patterns; no steps if the values can't express the change
	}{
		{bitnamiValues + "replica: {replicaCount: 2}", sentinels, "`sentinel.enabled` to `true`.*`replica.replicaCount` to `3`", "^6 proc"},
		{parentChart + "-- values.yaml\nredis: {architecture: standalone}", sentinels, "`redis.architecture` to `replication`", "^6 proc"},
		{sentinelValues + "replica: {replicaCount: 2}" + podTables, sentinels, "replicaCount` to `3`", "node-1: .*west/h2(?s:.*)node-2: .*at=/ "},
		{sentinelValues + "replica: {replicaCount: 2}" + strings.ReplaceAll(podTables, ".2   h2", ".2   h1"), deploy.Change{Kind: deploy.SpreadOverHosts},
			"replica.podAntiAffinityPreset", "node-1: .*at=/ "},
		{sentinelValues + "-- up.sh\nhelm install x bitnami/redis -f values.yaml --set replica.replicaCount=2", sentinels, "In up.sh", "^6 proc"},
		{sentinelValues, sentinels, "", ""},
		{sentinelValues, set("appendonly", "yes"), "", ""},
		{sentinelValues, set("sentinel down-after-milliseconds", "5000"), "downAfterMilliseconds` to `5000`", "mymaster 5000"},
		{sentinelValues, set("save", "60 1"), "to the lines `appendonly yes`, `save 60 1`", `\[appendonly yes\] \[save 60 1\]`},
		{sentinelValues, set("hz", "5"), "add the line `hz 5` to `replica.configuration`", `\[hz 5\] \[appendonly yes`},
		{sentinelValues + "replica: {extraFlags: [--appendonly, 'no', --hz, 5]}", set("appendonly", "yes"), "extraFlags", `\[hz 5\] \[appendonly yes\]\]`},
		{bitnamiValues + "master: {configuration: \"requirepass hunter2\\nappendonly no\"}", set("appendonly", "yes"),
			"replace `appendonly` in `master.configuration`", `master-0: .*hunter2\] \[appendonly yes`},
		{bitnamiValues + "master: {persistence: {enabled: false}}", deploy.Change{Kind: deploy.KeepData}, "`master.persistence.enabled` to `true`.$",
			"master-0: .*disk:kept"},
		{bitnamiValues + "cluster: {enabled: true, slaveCount: 1}", deploy.Change{Kind: deploy.AddReplicas, Count: 2}, "`cluster.slaveCount` to `2`", "^3 proc"},
		{"-- requirements.yaml\ndependencies: [{name: redis, version: 10.2.1, repository: '@bitnami'}]\n-- Chart.yaml\nname: a\n" +
			"-- values.yaml\nredis: {password: hunter2, slave: {persistence: {enabled: false}}}", sentinels,
			"^Upgrade.*rename `redis.slave` to `redis.replica`", "^6 proc(?s:.*)node-0: .*emptydir"},
		{clusterValues + "cluster: {nodes: 3, replicas: 0}", deploy.Change{Kind: deploy.AddReplicas, Count: 1}, "`cluster.nodes` to `6`.*addNodes", "^6 proc"},
		{"-- values.yaml\nrepoServer: {}\nredis-ha: {enabled: true}", set("appendonly", "yes"),
			"`redis-ha.redis.config.appendonly` to `\"yes\"`", "appendonly yes"},
		{haValues + "redis: {config: {appendonly: yes}}", deploy.Change{Kind: deploy.FixFlaw, Value: "redis.config.appendonly"}, `"yes"`, "^6 proc(?s:.*)appendonly yes"},
		{haValues + "sentinel: {config: {logfile: x}}", deploy.Change{Kind: deploy.RemoveDirective, Directive: "sentinel logfile"},
			"remove `sentinel.config.logfile`", "^6 proc"},
		{"-- r.yaml\napiVersion: v1\nspec: {source: {chart: redis-ha, repoURL: dandy, helm: {values: 'replicas: 5'}}}", set("hz", "5"),
			"In r.yaml", "^10 proc(?s:.*)hz 5"},
	} {
		texts, changed := mustReadValues(t, c.files).Apply(c.change)
		steps := say.Join(texts, " ", "")
		if (c.steps == "") != (steps.En == "") || !regexp.MustCompile(c.steps).MatchString(steps.En) {
			t.Errorf("%s\nsteps = %q, want %s", c.files, steps.En, c.steps)
		}
		if both := steps.En + steps.Zh; strings.Contains(both, "hunter2") || strings.Contains(both, "%!") {
			t.Errorf("steps = %q, want no password and no wrong verb", both)
		}
		if got := describe(changed); !regexp.MustCompile("(?m)"+c.want).MatchString(got) || len(changed.Flaws) > 0 {
			t.Errorf("%s\nafter the change:\n%s\nwant %s, and no flaw", c.files, got, c.want)
		}
	}
}
