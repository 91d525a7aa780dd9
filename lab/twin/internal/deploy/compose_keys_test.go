package deploy_test

import (
	"strings"
	"testing"
)

// watchedPair returns a Compose file with the master a, its replica b and a sentinel. Each server gets further keys.
func watchedPair(a, b string) string {
	return "-- compose.yml\nservices:\n  a: {image: 'redis:7.2', " + a + "}\n  b: {image: 'redis:7.2', command: --replicaof a 6379, " + b + "}" +
		"\n  s: {image: 'redis:7.2', command: redis-sentinel /c/s.conf, volumes: ['./c:/c']}\n-- c/s.conf\n" + monitor
}

func TestOverrideIsMerged(t *testing.T) {
	const override = "\nservices: {b: {command: --port 1}}"
	cases := []testCase{
		{"same name", server("") + "\n-- compose.override.yaml" + override, `\[b:1\]` + "\ncompose.override.yaml is merged"},
		{"older name", server("") + "\n-- docker-compose.override.yml" + override, `\[b:1\]` + "\ndocker-compose.override.yml is merged"},
		{"example of .env", server("command: --port $P") + "\n-- .env.example\nP=2", `\[b:2\]` + "\n.env is a copy"},
	}
	check(t, ".", cases)
	check(t, "compose.yml", cases)
	check(t, "compose.yml prod.yml", []testCase{
		{"as with -f", cases[0].files + "\n-- prod.yml\nservices:\n  a: {restart: always}", `\[b:6379\]` + "\n!merged"},
	})
}

func TestKeysThatAreNotModelled(t *testing.T) {
	const swarm = "deploy: {placement: {constraints: [node.hostname == h]}}"
	check(t, ".", []testCase{
		{"ordinary", server("healthcheck: {test: x}, depends_on: [a], labels: [a], logging: {}, ulimits: {nofile: 9999}, mem_limit: 1g, cpus: 1, " +
			"sysctls: [net.core.somaxconn=1024], stop_grace_period: 1m, stop_signal: SIGINT, cap_drop: [ALL], user: redis, x-a: 1"), "^2 proc\n!unmodelled"},
		{"hook", server("post_start: [{command: x}]"), "unmodelled services.b.post_start"},
		{"inherited", server("stop_signal: SIGKILL") + "\n  c: {extends: b}", "unmodelled services.c.stop_signal"},
		{"short grace", server("stop_grace_period: 1s"), "unmodelled services.b.stop_grace_period"},
		{"capabilities", server("cap_drop: [ALL]"), "unmodelled services.b.cap_drop"},
		{"check in a swarm", server("healthcheck: {test: x}, " + swarm), "unmodelled services.b.healthcheck"},
		{"autoheal", server("healthcheck: {test: x}") + "\n  heal: {image: someone/autoheal}", "unmodelled services.b.healthcheck"},
		{"host's sysctl", server("sysctls: {vm.overcommit_memory: 1}"),
			"^1 proc\nflaw b: .*vm.overcommit_memory\n^exits .b"},
	})
}

func TestSwarmAddresses(t *testing.T) {
	const note = "\n-- README.md\nStart Redis:\n\n    $ docker stack deploy -c compose.yml shop"
	const warning = "\n-- README.md\nRedis breaks under `docker stack deploy -c compose.yml shop`."
	check(t, ".", []testCase{
		{"in a sentence", watchedPair("", "") + warning, "^3 proc\n!Swarm"},
		{"one of two ways", watchedPair("", "") + note + "\nOr use docker compose up.", "^3 proc\nalso shows\n!Swarm"},
		{"virtual IP", watchedPair("", "") + note, "flaw b: .*dnsrr\ncut s .b"},
		{"dnsrr", watchedPair("deploy: {endpoint_mode: dnsrr}", ""), "^3 proc\nSwarm\n!^cut"},
		{"tasks", strings.ReplaceAll(watchedPair("", ""), " a 6379", " tasks.a 6379") + note, "^3 proc\n!^cut"},
		{"announced", strings.Replace(watchedPair("", ""), "6379,", "6379 --replica-announce-ip b,", 1) + note, "unmodelled services.a.deploy.endp\n!^cut"},
		{"fixed IP", strings.ReplaceAll(watchedPair("networks: {default: {ipv4_address: 10.0.0.9}}", ""), " a 6379", " 10.0.0.9 6379") + note,
			"flaw b, s: a swarm ignores\n!^exits"},
	})
}

func TestImagesDiffer(t *testing.T) {
	copiedTo := func(tag, file, more string) string {
		return master + "\n  b: {build: .}\n-- s.conf\n" + monitor + "\n-- Dockerfile\nFROM redis:" + tag + "\nCOPY s.conf " + file + "\n" + more +
			"\nCMD [\"redis-sentinel\", \"" + file + "\"]"
	}
	cluster := func(image string) string {
		product := strings.ToUpper(strings.Split(image, "-")[0])
		return strings.ReplaceAll(sixNodes("image: 'bitnami/"+image+"', environment: [X_PASSWORD=hunter2, X_NODES=n0 n1 n2 n3 n4 n5, "+
			"X_CLUSTER_CREATOR=yes, X_EXTRA_FLAGS=--hz 5]"), "X_", product+"_")
	}
	check(t, ".", []testCase{
		{"Redis 7 stays root", copiedTo("7.4", "/etc/s.conf", ""), "^2 proc"},
		{"Redis 8 doesn't", copiedTo("8.0", "/etc/s.conf", "RUN chmod 644 /etc/s.conf"), "^1 proc\nflaw b: .*only root"},
		{"alone in its folder", copiedTo("8.0", "/etc/r/s.conf", ""), "^b: .*rejoin:file"},
		{"not alone", copiedTo("8.0", "/etc/r/s.conf", "COPY s.conf /etc/r/other"), "flaw b: .*only root"},
		{"only the file is owned", copiedTo("8.0", "/etc/s.conf", "RUN chown redis /etc/s.conf"), "^b: .*rejoin:first"},
		{"old cluster image", cluster("redis-cluster:7.4.1"), "ignores REDIS_EXTRA_FLAGS\n!hz 5"},
		{"new cluster image", cluster("redis-cluster:7.4"), "hz 5\n!unmodelled"},
		{"rebuilt cluster image", cluster("redis-cluster:7.4.2-debian-12-r3"), "unmodelled REDIS_EXTRA_FLAGS"},
		{"Valkey's cluster image", cluster("valkey-cluster:8.0"), "ignores VALKEY_EXTRA_FLAGS\n!hz 5"},
	})
}
