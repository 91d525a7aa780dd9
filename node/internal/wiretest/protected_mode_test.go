package wiretest

import (
	"io"
	"net"
	"testing"
	"time"

	"redislab/node/testkit/testset"
)

// pingFromAddr sends PING and QUIT from a loopback address of this machine, and returns all that comes back.
func pingFromAddr(t *testing.T, host, addr string) string {
	t.Helper()
	d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(host)}}
	c, err := d.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(testTimeout))
	_, _ = io.WriteString(c, "PING\r\nQUIT\r\n") // a node that refuses may have closed by now
	got, _ := io.ReadAll(c)                      // which makes the end a reset
	return string(got)
}

// Local is who comes from 127.0.0.1, and nobody else, though other loopback addresses are of this machine as well.
func TestProtectedModeLikeRedis(t *testing.T) {
	testset.NeedAddress(t, "127.0.0.2")
	talk := func(addr string) (log []exchange) {
		admin := dialCompat(t, addr)
		for _, line := range []string{
			"config resetstat", "config get protected-mode",
			`config set bind "127.0.0.1"`, // which was enough before Redis 7.0
			"config set requirepass secret", `config set requirepass ""`,
			"config set protected-mode no", "config set protected-mode yes",
		} {
			log = append(log, exchange{line, admin.step(t, line, nil)})
			for _, host := range []string{"127.0.0.1", "127.0.0.2"} {
				log = append(log, exchange{"ping and quit from " + host, pingFromAddr(t, host, addr)})
			}
		}
		counted := forCommand("info", func(_ []string, r *reply) {
			r.text = keepLines(r.text, "total_connections_received", "rejected_connections")
		})
		return append(log, exchange{"info stats", admin.step(t, "info stats", []hideRule{counted})})
	}
	got := talk(testNode(t).Addr().String())
	sameAnswers(t, got, func() []exchange { return talk(redisPeer(t, t.TempDir())) })
}
