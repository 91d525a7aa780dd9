package deploy_test

import (
	"strings"
	"testing"
)

// mounted returns a Compose file whose service b runs a mounted script with bash.
func mounted(text string) string {
	return server("command: bash /s/go.sh one two, volumes: ['.:/s:ro'], environment: [ROLE=replica, MASTER=a, PASS=hunter2]") + "\n-- go.sh\n" + text
}

// built returns a Compose file whose service b has an image with the file /etc/r/s.conf, and the script go.sh as its entrypoint.
func built(from, conf, text string) string {
	return master + "\n  b: {build: .}\n-- Dockerfile\nFROM " + from + "\nRUN apt-get install -y gettext\nENV N 2\nCOPY s.conf /etc/r/\n" +
		"COPY *.sh /usr/local/bin/\nENTRYPOINT [\"go.sh\"]\nCMD [\"redis-sentinel\", \"/etc/r/s.conf\"]\n-- s.conf\n" + conf + "\n-- go.sh\n#!/bin/sh\n" + text
}

func TestScriptsAreFollowed(t *testing.T) {
	const lookUp = "redis-server --replicaof $ip 6379 --appendonly yes"
	check(t, ".", []testCase{
		{"arguments", mounted(`shift; set -- --dbfilename "$@"; exec redis-server "$@"`), `\[dbfilename two\]`},
		{"case", mounted("case $ROLE in master) exec redis-server;; rep*) exec redis-server --replicaof $MASTER 6379;; esac\nfrob"), "^b: .*master=a"},
		{"if", mounted(`if [ "$ROLE" = master ]; then hz=1; elif [[ $ROLE == r* && -z $NONE ]]; then hz=2; else hz=3; fi; exec redis-server --hz $hz`), `\[hz 2\]`},
		{"function", mounted(`n=1; f() { local n=$1; echo wait >&2; echo $((n * 2)); return; frob; }; f 9; exec redis-server --hz $(f 3)$n`), `\[hz 61\]`},
		{"counter", mounted(`i=0; while [ $i -lt 3 ]; do i=$((i+1)); a+=($i); done; exec redis-server --hz ${a[2]}${#a[@]}`), `\[hz 33\]`},
		{"lines", mounted("while read -r k v; do f=\"$f --$k $v\"; done <<E\nhz 4\nport 9\nE\nexec redis-server $f"), `\[hz 4\] \[port 9\]`},
		{"source", mounted(". /s/lib; exec redis-server --hz $HZ\n-- lib\nHZ=7"), `\[hz 7\]`},
		{"retry", mounted("set -e\nfor i in $(seq 30); do ip=$(getent hosts a | cut -d' ' -f1); [ -n \"$ip\" ] && break; sleep 1; done\n" +
			"if [ -z \"$ip\" ]; then exit 1; fi\n" + lookUp), "^b: .*master=a\n!names:"},
		{"wait", mounted(`until [ "$(redis-cli -h a ping)" = PONG ]; do n=$((n+1)); [ $n -gt 9 ] && exit 1; done; exec redis-server`), "^2 proc"},
		{"own IP", mounted(`exec redis-server --bind $(hostname -i | grep -oE '([0-9]+\.){3}[0-9]+')`), `bind ip-of.b`},
		{"secret", mounted(`exec redis-server --hz "$(cat /run/secrets/hz 2>/dev/null || echo 3)"`), `\[hz 3\]`},
		{"sed", built("redis:7.2", "sentinel monitor m $HOST 6379 {N}\n# port 1\nbind 127.0.0.1",
			`sed -i -e "s/\$HOST/$(getent hosts a | awk '{ print $1 }')/g; s|{N}|$N|" -e 's/^# \(port\) .*/\1 5/;/^bind/d' /etc/r/s.conf; exec "$@"`),
			`{m a 2}.*rejoin:file.*\[port 5\]` + "\n!bind"},
		{"sed at each start", built("redis:7.2", monitor, `sed -i "s/^sentinel monitor.*/sentinel monitor m a 6379 1/" /etc/r/s.conf; exec "$@"`),
			"{m a 1}.*rejoin:first"},
		{"envsubst", built("redis:7.2", "sentinel resolve-hostnames yes\nsentinel monitor m$OWN ${H} 6379 $N",
			"OWN=x; export H=a; envsubst </etc/r/s.conf >/tmp/s; exec redis-sentinel /tmp/s"), "{m a 2}.*rejoin:first"},
		{"colours", mounted(`echo -e "\033[1m" [INFO] *; exec redis-server`), "^2 proc"},
		{"dos2unix", mounted(`printf 'hz=4\r\n' > /tmp/v; dos2unix /tmp/v; . /tmp/v; exec redis-server --hz $hz`),
			`\[hz 4\]`},
		{"no exec", mounted("redis-server"), "unmodelled services.b.command"},
		{"dash stays", script("redis-server"), "unmodelled services.b.command"},
		{"dash above a script", built("redis:7.2", "", "exec redis-server\n-- compose.override.yml\n"+
			"services: {b: {entrypoint: sh -c go.sh}}"), "unmodelled services.b.entrypoint"},
		{"bash is replaced", server("command: bash -c redis-server"), "^2 proc\n!unmodelled"},
		{"deletes data", mounted("rm -f /data/*.rdb; exec redis-server"), "unmodelled rm /data"},
	})
}

func TestScriptsAreNotGuessed(t *testing.T) {
	check(t, ".", []testCase{
		{"asks the sentinels", mounted("m=$(redis-cli -h s sentinel get-master-addr-by-name m | head -1)\nexec redis-server --replicaof ${m%:*} 6379"),
			"refused.*`redis-cli` prints"},
		{"role by ping", mounted(`if redis-cli -h a ping; then f="--replicaof a 6379"; fi; exec redis-server $f`), "refused"},
		{"server by ping", mounted("redis-cli -h a ping && exec redis-server --replicaof a 6379\nexec redis-server"), "refused.*go.sh:2.*instead of it"},
		{"first that answers", mounted(`for h in a c; do redis-cli -h $h ping || continue; break; done; exec redis-server --replicaof $h 6379`),
			"refused.*first host"},
		{"first start differs", mounted(`if [ -f /data/x ]; then hz=1; else hz=2; fi; exec redis-server --hz $hz`), "refused.*run time"},
		{"may return", mounted(`f() { hz=1; if date; then return; fi; hz=2; }; f; exec redis-server --hz $hz`), "refused.*run time"},
		{"may break", mounted(`for i in 1 2; do hz=$i; if date; then break; fi; done; exec redis-server --hz $hz`), "refused.*run time"},
		{"calculates", mounted(`n=$(date); exec redis-server --hz $((n + 1))`), "refused.*`date`"},
		{"neighbour's IP", mounted(`ip=$(hostname -i); exec redis-server --replicaof ${ip%.*}.2 6379`), "refused.*`hostname`"},
		{"random password", mounted(`exec redis-server --requirepass $(openssl rand -hex 9)`), "refused.*`openssl`"},
		{"set -e", mounted("set -e\n[ -n \"$NONE\" ]\nexec redis-server"), "refused.*go.sh:2: its command fails"},
		{"required variable", mounted(": ${NONE:?}\nexec redis-server"), "refused.*NONE"},
		{"tool is missing", mounted("until nc -z a 6379; do sleep 1; done; exec redis-server"), "refused.*`nc`.*doesn't have"},
		{"trap", mounted("trap 'redis-cli failover' TERM; redis-server & wait"), "refused.*redis-cli"},
		{"recursion", mounted("f() { f; }; f"), "refused.*100 levels"},
		{"empties its input", mounted("echo hz 1 > r; sed s/1/2/ r > r; exec redis-server r"),
			"refused.*/data/r.*empties"},
		{"bash's syntax", script("f() { a=(1); }; exec redis-server"), "refused.*`NAME=\\(…\\)` does in dash"},
		{"pipefail", script("set -eo pipefail; exec redis-server"), "refused.*pipefail. does in dash"},
		{"other syntax", mounted("\nlet n=1; exec redis-server"), "refused.*go.sh:2: can't tell what `let`"},
		{"other flag", mounted("cp -l a b; exec redis-server"), "refused.*`cp -l`"},
		{"other escape", mounted(`echo -e 'hz \x31' > r; exec redis-server r`), "refused.*`echo`"},
		{"pattern", mounted("exec redis-server --bind *"), "refused.*`glob`"},
		{"no folder", mounted("echo hz 1 > /etc/redis/r; exec redis-server /etc/redis/r"), "refused.*/etc/redis exists"},
		{"CRLF", mounted("exec redis-server\r"), "refused.*CRLF"},
		{"lost backslash", server(`command: 'sh -c "printf ''hz 1\nport 2'' > r; redis-server r"'`),
			"refused.*backslash"},
		{"sed on a mount", server("command: sh -c 'sed -i s/1/2/ /r; redis-server /r', volumes: ['./r:/r']") + "\n-- r\nhz 1", "refused.*is a mount"},
	})
}

func TestScriptsCreateClusters(t *testing.T) {
	const (
		layout = "^6 processes\n^n1: .*5461-10922\n^n3: .*master=n2"
		loop   = "\n-- make.sh\n#!/bin/sh\nfor i in 0 1 2 3 4 5; do all=\"$all $(LOOKUP):6379\"; done\n" +
			"if redis-cli -h n0 cluster info | grep -q state:ok; then exit 0; fi\necho yes | PREFIX redis-cli --cluster create $all --cluster-replicas 1"
	)
	nodes := sixNodes("image: 'redis:6.2', command: --cluster-enabled yes")
	with := func(lookUp, prefix string) string {
		return strings.NewReplacer("LOOKUP", lookUp, "PREFIX", prefix).Replace(loop)
	}
	inNode := func(rest string) string {
		return sixNodes("image: redis, command: --cluster-enabled yes") + "\n  n6: {image: redis, command: sh -c 'redis-server --cluster-enabled yes " +
			"--daemonize yes && redis-cli --cluster create n0:6379 n1:6379 n2:6379 n3:6379 n4:6379 n5:6379 n6:6379" + rest + "'}"
	}
	const init = "\n  init: {image: 'redis:6.2-alpine', entrypoint: /make.sh, volumes: ['./make.sh:/make.sh']}"
	check(t, ".", []testCase{
		{"ping", nodes + init + with(`ping -c 1 n$i | head -n 1 | awk -F'[()]' '{print $2}'`, ""), layout},
		{"nslookup", nodes + init + with(`nslookup shop-n$i-1 | grep Address | tail -1 | tr -d ' ' | cut -d: -f2`, ""), layout + "\nname is shop"},
		{"other image", nodes + "\n  init: {build: .}\n-- Dockerfile\nFROM alpine\nRUN apk add redis\nCOPY make.sh .\nCMD sh make.sh" +
			with("dig +short n$i", ""), layout},
		{"in a node", inNode(" && sleep infinity"), "flaw n6: .*can't restart"},
		{"in a node that goes on", inNode(" || true && sleep infinity"), "^7 proc"},
		{"on the host", nodes + with(`docker inspect -f '{{.NetworkSettings.IPAddress}}' n$i`, "docker compose exec -T n0"), layout + "\nin make.sh"},
		{"on the host, and more", nodes + with("docker inspect -f .IPAddress n$i", "") + "\ndocker exec n0 redis-cli config set hz 1", "refused.*make.sh:5"},
	})
}
