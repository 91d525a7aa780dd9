package cli

import (
	"slices"
	"strings"
	"testing"

	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

func TestBigKeysAsRealCLI(t *testing.T) {
	w := newTestEnv(t)
	w.startNode("empty", "")
	w.startNode("locked", "--requirepass pw")
	w.startMocks(map[string]map[string]string{"full": { // a node's SCAN has a random order
		"dbsize": ":9\r\n",
		"scan 0": "*2\r\n$1\r\n5\r\n*4\r\n$1\r\na\r\n$1\r\nl\r\n$4\r\ngone\r\n$1\r\nh\r\n",
		"scan 5": "*2\r\n$1\r\n0\r\n*5\r\n$2\r\nb\n\r\n$1\r\nc\r\n$1\r\ns\r\n$1\r\nz\r\n$1\r\nx\r\n",
		"type a": "+string\r\n", "strlen a": ":3\r\n", "type b\n": "+string\r\n", "strlen b\n": ":8\r\n", "type c": "+string\r\n",
		"type l": "+list\r\n", "llen l": ":2\r\n", "type h": "+hash\r\n", "hlen h": ":4\r\n", "type gone": "+none\r\n",
		"type s": "+set\r\n", "scard s": ":5\r\n", "type z": "+zset\r\n", "zcard z": ":6\r\n", "type x": "+stream\r\n", "xlen x": ":7\r\n",
	}})
	rec := recording.Open(t)
	if rec.Live() {
		testset.Peer(t, "redis-cli")
	}
	sorted := func(r cliResult) string { // the real one lists the types in a random order
		r.stdout = strings.Join(slices.Sorted(strings.Lines(r.stdout)), "")
		return r.String()
	}
	for _, c := range callsFromLines("--bigkeys -p", "{empty}", "{locked}", "{full}", "{dead}") {
		want := rec.Answer(c.line, func() string { return sorted(w.runReal(c)) })
		if got := sorted(w.run(c)); !recording.Equal(want, got) {
			t.Errorf("%s\nours: %s\nreal: %s", c.line, got, want)
		}
	}
}

func TestBigKeysOnClusterReplica(t *testing.T) {
	w := newTestEnv(t)
	w.startMocks(map[string]map[string]string{"replica": {
		"readonly": "+OK\r\n", "readonly; dbsize": ":1\r\n", "scan 0": "*2\r\n$1\r\n0\r\n*1\r\n$1\r\na\r\n",
		"type a": "+string\r\n", "strlen a": ":5\r\n",
	}})
	if got := w.run(cliCall{line: "--bigkeys -p {replica}"}); got.status != 0 || !strings.Contains(got.stdout, "Sampled 1 keys") {
		t.Errorf("got %v, want status 0 and one key", got)
	}
}
