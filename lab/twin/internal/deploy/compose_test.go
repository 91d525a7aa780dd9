package deploy_test

import (
	"fmt"
	"strings"
	"testing"
)

const (
	master  = "-- compose.yml\nservices:\n  a: {image: 'redis:7.2', ports: ['7000:6379'], container_name: first}"
	monitor = "sentinel resolve-hostnames yes\nsentinel monitor m a 6379 2"
)

// server returns a Compose file with the master a and a service b.
func server(keys string) string { return master + "\n  b: {image: 'redis:7.2', " + keys + "}" }

func sentinels(volume, conf string) string {
	return server("scale: 2, command: redis-sentinel /c/s.conf, volumes: ['"+volume+"']") + "\n-- s.conf\n" + conf
}

func script(text string) string {
	return server(fmt.Sprintf("command: [sh, -c, %q]", strings.ReplaceAll(text, "$", "$$")))
}

func sixNodes(keys string) string {
	text := "-- compose.yml\nservices:"
	for i := range 6 {
		text += fmt.Sprintf("\n  n%d: {%s}", i, keys)
	}
	return text
}

func TestCompose(t *testing.T) {
	const file = "./s.conf:/c/s.conf"
	check(t, ".", []testCase{
		{"replica", server("command: --replicaof first 6379, restart: always, tmpfs: /data"),
			"^b: Redis 7.2 master=a .*restarted=true.*disk:lost names:resolve-only rejoin:first" +
				"\n^a: .*false.*disk:kept.*protected-mode no"},
		{"version 1", "-- compose.yml\n\ufeffa:\r\n  image: redis:5\r\nb: {image: 'redis:7', links: ['a:m'], command: --slaveof m 6379}",
			"a: Redis 5.0\nb: Redis 7.4 master=a"},
		{"override", server("") + "\n-- compose.override.yml\nservices: {b: {command: --port $P}}\n-- .env\nP=1", `\[b:1\]`},
		{"extends", server("command: --replicaof a 6379") + "\n  c: {extends: b}", "^c: .*master=a"},
		{"profile", server("profiles: [ha]"), "2 processes\nprofile ha is on"},
		{"unset", server("command: --replicaof $HOST_IP 7000 --masterauth $PW"), "master=a\nPW is set\nHOST_IP is the Docker"},
		{"include", server("command: /c/b.conf, volumes: ['.:/c']") + "\n-- b.conf\ninclude /c/i\n-- i\nhz 5", "^b: .*rejoin:file.*hz 5"},
		{"quoted", server("command: /c/b.conf, volumes: ['.:/c']") + "\n-- b.conf\n'SLAVEOF' \"a 6379\"", "^b: .*master=a"},
		{"BOM", server("command: /c/b.conf, volumes: ['.:/c']") + "\n-- b.conf\n\ufeffhz 5", "refused.*byte order mark"},
		{"include loop", script("echo include /b.conf >/b.conf; redis-server /b.conf"), "refused.*don't end"},
		{"config", server("command: /b.conf, configs: [b.conf]") + "\nconfigs: {b.conf: {content: hz 5}}", "hz 5"},
		{"Swarm", server("deploy: {placement: {constraints: [node.hostname == h]}}"), "^b: .*at=/h restarted=true.*disk:lost"},
		{"stack", master + "\n  b: {image: redis/redis-stack, environment: [REDIS_ARGS=--replicaof a 6379]}", "b: Redis 7.4 master=a"},
		{"proxy", master + "\n  redis-lb: {image: haproxy}", "1 processes\nproxy redis-lb"},
		{"Dockerfile", master + "\n  b: {build: .}\n-- Dockerfile\nFROM valkey/valkey:8.0\nCOPY s.conf /etc/\n" +
			"CMD valkey-sentinel /etc/s.conf\n-- s.conf\n" + monitor, "b: Valkey 8.0.*{m a 2}.*rejoin:file"},
		{"start script", master + "\n  b: {build: b}\n-- b/Dockerfile\nFROM redis\nCOPY go.sh /\nCMD /go.sh\n-- b/go.sh\n#!/usr/bin/env python",
			"refused.*b/go.sh"},
		{"mounted file", sentinels(file, monitor), "^b-2: .*{m a 2}.*rejoin:first"},
		{"shared folder", sentinels(".:/c", monitor), "^3 proc\nflaw b: .*overwrite each other\n!^cut"},
		{"read-only", sentinels(file+":ro", monitor), "^1 proc\nflaw b: .*writable"},
		{"host name", sentinels(file, "sentinel monitor m a 6379 2"), "^1 proc\nflaw.*resolve-hostnames"},
		{"loopback", sentinels(file, "sentinel monitor m 127.0.0.1 6379 2"), "^1 proc\nflaw.*no server"},
		{"guessed IP", sentinels(file, "sentinel monitor m 172.18.0.2 7000 2"), "refused.*172.18.0.2"},
		{"behind NAT", sentinels(file, "sentinel monitor m 192.168.1.9 7000 2"), "^3 proc"},
		{"same ID", sentinels(file, monitor+"\nsentinel myid abc"), "flaw.*myid\ncut b-2 .b-1"},
		{"other network", server("command: --replicaof a 6379, networks: [x]"), "^1 proc\nflaw.*a:6379"},
		{"bind", server("command: --bind 127.0.0.1"), "^0 proc\nflaw b: .*bind"},
		{"protected", server("command: --protected-mode yes"), "^0 proc\nflaw b: .*protected-mode"},
		{"daemon", server("command: --daemonize yes"), "flaw.*ends at once"},
		{"host's gateway", server("command: --replicaof a 6379, extra_hosts: ['a:host-gateway']"), "flaw b: .extra_hosts"},
		{"unknown key", server("volumes_from: [a]"), "refused.*volumes_from"},
		{"unknown image", master + "\n  b: {image: someone/redis}", "refused.*someone/redis"},
		{"invalid", server("command: '--requirepass hunter2${'"), "refused.*not a valid"},
		{"wrong type", server("extends: {service: a, file: 1}"), "refused.*not a valid"},
	})
}

func TestFlawsAndNeighbors(t *testing.T) {
	const file = "./s.conf:/c/s.conf"
	watched := func(flags string) string {
		return script("echo '"+monitor+"' >s; redis-sentinel s") + "\n  c: {image: redis, command: --replicaof a 6379 " + flags + "}"
	}
	withMaster := func(flags string) string {
		return strings.Replace(watched(""), "container_name: first", "command: "+flags, 1)
	}
	check(t, ".", []testCase{
		{"loopback bind", watched("--bind 127.0.0.1"), "flaw c: .*bind\ncut b .c\n!cut [ac]"},
		{"protected replica", watched("--protected-mode yes"), "flaw c: protected\ncut b .c"},
		{"replica behind NAT", watched("--replicaof 192.168.1.9 7000"), "flaw c: \ncut b .c"},
		{"sentinel behind NAT", strings.Replace(watched(""), "m a 6379", "m 192.168.1.9 7000", 1),
			"unmodelled sentinel monitor"},
		{"master without an announced address", watched("--replica-announce-ip 192.168.1.9 --replica-announce-port 7001, " +
			"ports: ['7001:6379']"), "unmodelled replica-announce-ip"},
		{"sentinel in the network", watched(""), "!unmodelled"},
		{"chain", watched("") + "\n  d: {image: redis, command: --replicaof c 6379 --replica-announce-port 1}", "flaw d: \ncut b .d"},
		{"monitors a replica", strings.Replace(watched(""), "monitor m a", "monitor m c", 1), "flaw b: .*names c, which starts as a replica"},
		{"unknown address", watched("--replica-announce-ip c.example.com"), "refused.*may not reach"},
		{"master announces", withMaster("--replica-announce-port 7000"), "flaw a: once\n!^cut"},
		{"master can't run", withMaster("--daemonize yes"), "^0 proc\nflaw a: .*ends at once"},
		{"script repairs", sentinels(file, "sentinel monitor m 127.0.0.1 6379 2") + "\n-- up.sh\nsed -i s/127.0.0.1/$REDIS/ s.conf",
			"refused up.sh"},
		{"unrelated script", sentinels(file+":ro", monitor) + "\n-- host.sh\ncat redis.in > /etc/s.conf", "flaw b"},
		{"script generates", server("command: /c/1.conf, volumes: ['.:/c']") + "\n-- up.sh\nenvsubst <redis.in >$n.conf", "refused up.sh"},
		{"generator is followed", server("command: /c/1.conf, volumes: ['.:/c']") + "\n-- redis.in\nhz $N" +
			"\n-- up.sh\nfor n in 1 2; do N=$n envsubst <redis.in >$n.conf; done\ndocker compose up -d", "^b: .*hz 1\nhas run up.sh"},
		{"sentinels apart", "-- r/compose.yml\nservices:\n  a: {image: redis}\n-- s/s.conf\n" + monitor + "\n-- s/compose.yml\nservices:" +
			"\n  b: {image: redis, command: redis-sentinel /c/s.conf, volumes: ['.:/c']}\nnetworks: {default: {external: {name: r_default}}}", "{m a 2}\nboth run"},
		{"two processes", script("echo '" + monitor + "' >s; redis-sentinel s & redis-server --replicaof a 6379"),
			"^b: .*master=a.*at=/b \n^b-sentinel: .*{m a 2}.*at=/b .*b:26379"},
		{"two servers", script("redis-server --port 1 & redis-server"), "refused.*more than one"},
		{"bystander", master + "\n  redis-load: {image: 'python:3'}", "^1 proc\nredis-load starts no server"},
		{"own build", master + "\n  redis: {build: .}\n-- Dockerfile\nFROM alpine\nRUN apk add redis", "refused.*alpine"},
	})
}

func TestInlineShell(t *testing.T) {
	check(t, ".", []testCase{
		{"heredoc", script("until redis-cli -h a ping | grep PONG; do sleep 1; done\ncat >s <<E\n" +
			monitor + "\nE\nexec redis-sentinel s"),
			"{m a 2}.*rejoin:first"},
		{"written once", script("[ -f s ] || cat >s <<'E'\n" + monitor + "\nE\nredis-sentinel s"), "{m a 2}.*rejoin:file"},
		{"look-up", script(`ip=$(getent hosts a | awk '{print $1}'); ` +
			`printf '%s\n' 'port 1' "sentinel monitor m $ip 6379 2" >s; redis-sentinel s`),
			"{m a 2}\n!names:"},
		{"sed", script("echo replicaof HOST 6379 >t && cp t r && sed -i s/HOST/a/g r && redis-server r"), "master=a"},
		{"appended", script("echo '" + monitor + "' >>s; redis-sentinel s"), "^2 proc\nflaw.*can't restart"},
		{"decision", script("if redis-cli -h a ping; then echo hz 1 >r; else echo hz 2 >r; fi; redis-server r"), "refused"},
		{"output", script("redis-server --maxmemory $(redis-cli info)"), "refused.*prints"},
		{"redis-cli", script("redis-cli -h a config set requirepass hunter2"), "refused.*redis-cli"},
		{"split password", script("redis-server --requirepass a&hunter2"), "refused.*line breaks"},
		{"unknown", script("frob hunter2; redis-server"), "refused.*frob"},
	})
}

func TestClustersAndBitnami(t *testing.T) {
	const (
		layout = "^6 processes\n^n1: .*5461-10922\n^n3: .*master=n2\n^n4: .*master=n0\n^n5: .*master=n1"
		create = "redis-cli --cluster create n0:6379 n1:6379 n2:6379 n3:6379 n4:6379 n5:6379 --cluster-replicas 1 --cluster-yes"
		node   = "image: bitnamilegacy/redis-cluster, environment: [REDIS_PASSWORD=hunter2, REDIS_NODES=n0 n1 n2 n3 n4 n5"
		set    = master + "\n  s: {image: bitnami/redis-sentinel, environment: [REDIS_MASTER_HOST=a]}" +
			"\n  b: {image: bitnami/valkey, environment: [VALKEY_REPLICATION_MODE=replica, VALKEY_PRIMARY_HOST=a"
	)
	nodes := sixNodes("image: redis, command: --cluster-enabled yes")
	check(t, ".", []testCase{
		{"created", nodes + "\n  init: {image: redis, command: '" + create + "'}", layout},
		{"README", nodes + "\n-- README.md\nRun `" + create + "`.\n-- up.sh\n" + create, layout + "\ncommand in up.sh"},
		{"two commands", nodes + "\n-- notes\n" + create + "\n" + strings.Replace(create, "replicas 1", "replicas 0", 1),
			"^6 proc\n^unmodelled redis-cli --cluster create 15"},
		{"other nodes", nodes + "\n-- notes\n" + strings.Replace(create, "n5", "x", 1), "^6 proc\n^unmodelled redis-cli --cluster create 15"},
		{"computed addresses", nodes + "\n-- up.sh\nredis-cli --cluster create $ips", "^6 proc\n^unmodelled redis-cli --cluster create 15"},
		{"script does more", nodes + "\n-- up.sh\n" + create + "\nredis-cli config set hz 1", "refused.*up.sh"},
		{"Docker's IPs", nodes + "\n-- notes\n" + strings.ReplaceAll(create, " n", " 172.18.0.1"), layout},
		{"placeholders", nodes + "\n-- README.md\nredis-cli --cluster create IP:PORT ... --cluster-replicas 1", layout + "\nown addresses"},
		{"never created", nodes, "^6 proc\n^unmodelled redis-cli --cluster create 15"},
		{"creator", sixNodes(node+"]") + "\n  init: {" + node + ", REDIS_CLUSTER_CREATOR=yes]}", layout + "\nmasterauth hunter2"},
		{"sentinel", set + ", ALLOW_EMPTY_PASSWORD=yes]}", "^b: Valkey.*master=a.*emptydir.*appendonly yes\n{mymaster a 2}.*60000"},
		{"no password", set + "]}", "flaw.*ALLOW_EMPTY_PASSWORD"},
		{"announces its master's port", set + ", ALLOW_EMPTY_PASSWORD=yes, VALKEY_PORT_NUMBER=6380]}", "flaw.*address b:6379\ncut s .b"},
	})
}
