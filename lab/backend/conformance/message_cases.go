package conformance

import (
	"regexp"
	"strings"
	"sync"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/message"
)

func messageCases() []testCase {
	record, cluster := []backend.Capability{backend.CanRecord}, []backend.Capability{backend.CanRecord, backend.CanCluster}
	return []testCase{
		{name: "messages/replication", requiredCapabilities: record, body: testReplicationMessages, isSlow: true},
		{name: "messages/sentinel", requiredCapabilities: record, body: testSentinelMessages, isSlow: true},
		{name: "messages/bus", requiredCapabilities: cluster, body: testBusMessages, isSlow: true},
	}
}

// heardText has a line for each message, after its kind.
type heardText struct {
	mu   sync.Mutex
	text strings.Builder
}

func hearAll(t *testing.T, l *lab.Lab) *heardText {
	h := new(heardText)
	_, err := l.HearMessages(h)
	must(t, err)
	return h
}

func (*heardText) Wants(message.Header) bool { return true }

func (h *heardText) Hear(m message.Message) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.text.WriteString(string(m.Kind) + ": " + message.Line{Message: m, Receivers: []string{m.To}}.String() + "\n")
}

// await waits for lines that match the patterns in this order, with any others between them.
func (h *heardText) await(t *testing.T, patterns ...string) {
	t.Helper()
	want := regexp.MustCompile(`(?m)^` + strings.Join(patterns, `$(?s:.*)^`) + `$`)
	await(t, strings.Join(patterns, "\n"), func() (any, bool) {
		h.mu.Lock()
		defer h.mu.Unlock()
		text := h.text.String()
		return text, want.MatchString(text) && !strings.Contains(text, string(message.Unreadable))
	})
}

func testReplicationMessages(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(1), b, lab.RecordMessages(), lab.WithPassword("sesame"))
	heard, master, replica := hearAll(t, l), l.MustNode("node-1"), l.MustNode("node-2")
	mustSet(t, master, "k", "\r\n*1\r\n$4\r\nPING\r\n")
	heard.await(t, `write: node-2 ← node-1  SET k "\\r\\n\*1.*"`, `ack: node-2 → node-1  REPLCONF ACK \d+.*`)

	must(t, master.Do(t.Context(), "CLIENT", "KILL", "TYPE", "replica").Err())
	heard.await(t,
		`handshake: node-2 → node-1  PING`,
		`handshake: node-2 ← node-1  -NOAUTH .*`,
		`handshake: node-2 → node-1  AUTH \(hidden\)`,
		`psync: node-2 → node-1  PSYNC \w{4}… \d+`,
		`psync: node-2 ← node-1  \+CONTINUE \w{4}…`)

	host, port, _ := strings.Cut(master.Addr(), ":")
	must(t, replica.Do(t.Context(), "REPLICAOF", "NO", "ONE").Err())
	must(t, replica.Do(t.Context(), "REPLICAOF", host, port).Err())
	heard.await(t, `psync: .*  \+FULLRESYNC \w{4}… \d+`, `snapshot: node-2 ← node-1  \(RDB snapshot, \d{3} bytes\)`)
	mustSet(t, master, "k", "later")
	heard.await(t, `write: node-2 ← node-1  SET k later`)
}

func testSentinelMessages(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Sentinel(3, 2, shortSentinelTimeouts()...), b, lab.RecordMessages())
	heard, old := hearAll(t, l), l.MustNode("node-1")
	must(t, old.Kill())
	now, err := l.WaitFailover(withTimeout(t, 3*waitTimeout), lab.MyMaster, old.Addr())
	must(t, err)
	heard.await(t,
		`opinion: sentinel-. → sentinel-.  SENTINEL is-\w+-down-by-addr \S+ \d+ 0 \*`,
		`opinion: sentinel-. ← sentinel-.  1 \* 0 \(considers it down\)`,
		`leader-vote: sentinel-. ← sentinel-.  . \w{4}… \d \(votes for sentinel-.\)`,
		`promote: sentinel-. → `+now.ID()+`  \w+OF NO ONE`,
		`info: sentinel-. ← `+now.ID()+`  … role:master .*`,
		`repoint: sentinel-. → node-.  \w+OF \S+ \d+`)
	heard.await(t,
		`hello: sentinel-1 → node-2  PUBLISH __sentinel__:hello \S+`,
		`hello-delivery: sentinel-2 ← node-2  message __sentinel__:hello \S+`,
		`probe: sentinel-1 ← node-2  \+PONG`)
}

func testBusMessages(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.Cluster(3, 1, lab.Set("cluster-node-timeout", "2000")), b, lab.RecordMessages())
	heard := hearAll(t, l)
	must(t, l.MustNode("node-1").Do(t.Context(), "PUBLISH", "news", "hello").Err())
	heard.await(t, `publish: node-1 → node-2  PUBLISH news hello`)
	must(t, l.MustNode("node-1").Kill())
	heard.await(t,
		`suspicion: .*  P[IO]NG gossip: .*node-1 master,fail\?.*`,
		`vote-request: .* → node-2  FAILOVER_AUTH_REQUEST epoch \d+`,
		`vote: node-2 → .*  FAILOVER_AUTH_ACK epoch \d+`,
		`pong: node-[456] → node-3  PONG master, slots 0-5460, epoch \d+`)
	heard.await(t, `fail: .*  FAIL node-1`)
}
