package cli

import (
	"os"
	"slices"
	"testing"

	"redislab/node/testkit/testcert"
)

func TestCommandsAsRealCLI(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("a", "--enable-debug-command yes")
	w.expect(cliCall{"-p {a}", "rpush l a 'b c'\nset \"k\\n\" \"\\x00\\xff\"\nselect 3\nset k three"}, cliResult{0, "2\nOK\nOK\nOK\n", ""})
	if err := os.WriteFile(w.expand("{dir}/s.lua"), []byte("return {KEYS, ARGV, #KEYS}"), 0o600); err != nil {
		t.Fatal(err)
	}
	calls := slices.Concat(
		callsFromLines("REDISLAB_SPEAKS=7.0", "--version", "-v"),
		callsFromLines("", "--bogus", "-a", "-- ping", "-2 -3 ping", "-c -s {dir}/none ping", "-u foo://x", "-u redis://%zz@127.0.0.1",
			"ping", "", "--scan", "--pipe", "--eval {dir}/s.lua", "-s {dir}/none ping", "-u redis://127.0.0.1:{a}/3 get k"),
		callsFromLines("-p {a}", "ping", "-h localhost ping", "-2 quit", "-n 3 get k", "-n 99 ping", "-n 99 --scan", "-r 0 ping", "-r 2 -i 0.001 ping",
			"-r 2 get", "-r 2 -e get", "-e --no-raw get", "-e ping", "-e subscribe", "--no-raw subscribe", "monitor x", "unsubscribe a b",
			"3 ping", "echo -n", "--raw --no-raw echo a", "--csv --raw echo a", "shutdown abort", "-3 debug protocol push",
			"--scan --pattern l", "--scan --pattern k*", "--scan --no-raw --pattern k*", "--scan --csv -n 3", "--scan --pattern ''",
			"--eval {dir}/s.lua", "--eval {dir}/s.lua k1 k2 , a , b", "-r 2 --csv --eval {dir}/s.lua , a", "--eval {dir}/none"),
	)
	for _, format := range []string{"", "--no-raw", "--csv", "-d ,"} {
		calls = append(calls, callsFromLines("-p {a} "+format, "lrange l 0 -1", "lrange none 0 -1", "get none", `get "k\n"`, "get", "info cluster",
			"cluster info", "cluster info x", "client list type pubsub", `eval "return {1,{err='E x'},{},{2,{ok='a'}}}" 0`)...)
		calls = append(calls, callsFromLines("-p {a} -3 "+format+" debug protocol", "double", "null", "set", "map", "verbatim", "true")...)
	}
	w.compare(append(calls, []cliCall{
		{"", "ping\nping\n"},
		{"-p {a}", "ping\n\nget\n\"a\n2 ping\n0 ping\n3\n# c\r\n:foo\nexit\nping"},
		{"-p {a} -e -r 2 --no-raw", "get\nlrange l 0 -1"},
		{"-p {a}", "multi\nselect 3\nexec\nget k\nQUIT\nping\n"},
		{"-n 3", "connect 127.0.0.1 {a}\nget k\n"},
		{"-p {a} -x echo", "two\nlines\n"},
		{"-p {a} -x --no-raw echo", ""},
		{"-p {a} --pipe", ""},
		{"-p {a} --pipe", "*1\r\n$4\r\nping\r\nping"},
		{"-p {a} --pipe -3 -n 3", "get k\r\nget\r\nincr k\r\n"},
	}...))
}

func TestLoginAsRealCLI(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("a", "--speaks 7.0 --requirepass pw --user ann on >p@ss:% ~* +@all")
	w.compare(slices.Concat(
		callsFromLines("-p {a}", "ping", "-e ping", "-a pw ping", "-a no ping", "-a no -e ping", "-a '' ping", "--pass pw --no-auth-warning ping",
			"--user ann -a p@ss:% acl whoami", "--user ann ping", "-3 ping", "-n 1 ping", "-a no -3 -n 2 ping", "--scan", "-a no --scan",
			"-a no --pipe", "-a no --eval {dir}/none"),
		callsFromLines("-u", "redis://pw@127.0.0.1:{a} ping", "redis://:pw@127.0.0.1:{a} ping", "redis://ann:p%40ss:%25@127.0.0.1:{a}/ acl whoami"),
		callsFromLines("REDISCLI_AUTH=pw -p {a}", "ping", "-a no ping"),
		[]cliCall{{"-p {a} -a no", "ping\nping\n"}, {"-p {a} -n 2", "auth pw\nmove k 2\n"}},
	))
}

func TestTLSAsRealCLI(t *testing.T) {
	w := newTestEnv(t)
	ca := testcert.New(t)
	server, client := ca.Issue("server"), ca.Issue("client")
	w.definePlaceholder("ca", ca.File)
	w.definePlaceholder("other", testcert.New(t).File)
	w.definePlaceholder("cert", client.Cert)
	w.definePlaceholder("key", client.Key)
	files := " --port 0 --tls-ca-cert-file {ca} --tls-cert-file " + server.Cert + " --tls-key-file " + server.Key
	w.startNode("open", "--tls-port {open} --tls-auth-clients no"+files)
	w.startNode("strict", "--tls-port {strict}"+files)
	w.compare(slices.Concat(
		callsFromLines("-p {open} --tls", "--cacert {ca} ping", "--cacert {ca} --sni another.name ping", "--insecure ping", "--scan",
			"--cacert {other} --scan", "--cacert {other} ping", "--cacert {dir}/none --scan", "--cacert {key} --scan",
			"--cacert {ca} --cert {dir}/none --key {key} --scan", "--cacert {ca} --cert {cert} --key {ca} --scan"),
		callsFromLines("--cacert {ca} --cert {cert} --key {key}", "-p {strict} --tls ping", "-u rediss://localhost:{strict} ping", "-p {strict} --tls --pipe"),
	))
	if got := w.run(cliCall{line: "-p {strict} --tls --cacert {ca} ping"}); got.status != 1 || got.stdout != "" {
		t.Errorf("without a certificate: %s", got)
	}
}

func TestStreamsAndRedirectionsAsRealCLI(t *testing.T) {
	w := newTestEnv(t)
	w.startMocks(map[string]map[string]string{
		"a": {
			"subscribe c": "*3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$2\r\nhi\r\n" + hangUpMarker,
			"hello 3":     "%0\r\n", "psubscribe c": ">3\r\n$10\r\npsubscribe\r\n$1\r\nc\r\n:1\r\n>2\r\n$1\r\nx\r\n$1\r\ny\r\n" + hangUpMarker,
			"monitor": "+OK\r\n+1.5 [0 lua] \"ping\"\r\n" + hangUpMarker, "shutdown": hangUpMarker, "get end": hangUpMarker, "ping": "+PONG\r\n",
			"get moved": "-MOVED 1 127.0.0.1:{b}\r\n", "get ask": "-ASK 2 127.0.0.1:{b}\r\n", "get lost": "-MOVED 3 127.0.0.1:{dead}\r\n",
			"auth pw": "+OK\r\n", "get login": "-MOVED 5 127.0.0.1:{b}\r\n",
			"scan 0": "*2\r\n$1\r\n7\r\n*1\r\n$1\r\nx\r\n", "scan 7": "*2\r\n$1\r\n0\r\n*1\r\n$1\r\ny\r\n",
		},
		"b": {
			"get moved": "+b\r\n", "asking": "+OK\r\n", "asking; get ask": "+asked\r\n", "ping": "+B\r\n",
			"auth pw": "+OK\r\n", "auth pw; get login": "+logged in\r\n",
		},
	})
	w.compare(slices.Concat(
		callsFromLines("-p {a}", "subscribe c", "--no-raw subscribe c", "--csv subscribe c", "-3 --no-raw psubscribe c", "monitor", "--csv monitor",
			"shutdown", "get end", "-r -1 get end", "--scan", "get moved", "-e get moved", "-c -e -r 2 get moved", "-c get ask", "-c get lost",
			"-c -a pw get login"),
		[]cliCall{{"-p {a}", "subscribe c\nping\n"}, {"-p {a}", "get end\nping\nshutdown\nping\n"}, {"-p {a} -c", "ping\nget ask\nget moved\nping\n"}},
	))
}
