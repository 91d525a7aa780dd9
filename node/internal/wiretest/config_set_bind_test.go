package wiretest

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node"
	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// askAddr sends one inline command to an address and returns the first line of the reply.
func askAddr(addr, line string) (string, error) {
	c, err := net.DialTimeout("tcp", addr, time.Second)
	if err != nil {
		return "", err
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(5 * time.Second))
	if _, err := fmt.Fprintf(c, "%s\r\n", line); err != nil {
		return "", err
	}
	reply, err := bufio.NewReader(c).ReadString('\n')
	return strings.TrimSpace(reply), err
}

func TestConfigSetBindOpensAndClosesListeners(t *testing.T) {
	testset.NeedAddress(t, "127.0.0.2")
	port := strconv.Itoa(freeport.For(t))
	n, err := node.Start(t.Context(), node.Config{
		Args: []string{"--port", port, "--bind", "127.0.0.1", "--save", "", "--logfile", t.TempDir() + "/log"}, WorkDir: t.TempDir(),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = n.Stop(context.Background()) }()
	first, second := "127.0.0.1:"+port, "127.0.0.2:"+port
	steps := []struct{ line, reply, second string }{
		{"PING", "+PONG", ""},
		{`CONFIG SET bind "127.0.0.1 127.0.0.2"`, "+OK", "+PONG"},
		{`CONFIG SET bind "127.0.0.1 10.255.255.1"`,
			"-ERR CONFIG SET failed (possibly related to argument 'bind') - Failed to bind to specified addresses.", "+PONG"},
		{`CONFIG SET bind "127.0.0.1"`, "+OK", ""},
	}
	for _, s := range steps {
		if got, err := askAddr(first, s.line); got != s.reply {
			t.Errorf("%s: %q, %v; want %q", s.line, got, err, s.reply)
		}
		if got, _ := askAddr(second, "PING"); got != s.second {
			t.Errorf("after %s, %s answers %q, want %q", s.line, second, got, s.second)
		}
	}
}

// TestBindLikeRedis changes where a server listens, on a connection that stays, and then tries to connect to each address.
func TestBindLikeRedis(t *testing.T) {
	testset.NeedAddress(t, "127.0.0.2")
	for name, steps := range map[string][]string{
		"IPv4": {
			"127.0.0.1", "*", "127.0.0.1", "*", "127.0.0.2 127.0.0.1", "0.0.0.0", "127.0.0.1 10.255.255.1", "127.0.0.1 -10.255.255.1",
			"0.0.0.0 127.0.0.1", "-10.255.255.1", "127.0.0.2",
		},
		"IPv6": {"127.0.0.1 ::1", "* -::*", "127.0.0.1 -::1", "* ::*", "::1", "::*", "::", "0.0.0.0 ::", "*", "::1 10.255.255.1", "127.0.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			if ln, err := net.Listen("tcp6", "[::1]:0"); name == "IPv6" && err != nil {
				t.Skip("no IPv6 here:", err)
			} else if err == nil {
				ln.Close()
			}
			port := strconv.Itoa(freeport.For(t))
			got := runRebindSteps(t, testNode(t, "--port", port).Addr().String(), steps)
			sameAnswers(t, got, func() []exchange { return runRebindSteps(t, redisPeer(t, t.TempDir()), steps) })
		})
	}
}

func runRebindSteps(t *testing.T, addr string, steps []string) (log []exchange) {
	t.Helper()
	c := dialCompat(t, addr)
	_, port, _ := net.SplitHostPort(addr)
	for _, to := range steps {
		line := fmt.Sprintf("config set bind %q", to)
		said := c.step(t, line, nil)
		for _, host := range []string{"127.0.0.1", "127.0.0.2", "::1"} {
			if conn, err := net.Dial("tcp", net.JoinHostPort(host, port)); err == nil {
				conn.Close()
				said += host + "\n"
			}
		}
		log = append(log, exchange{line, said})
	}
	return log
}

// TestPortLikeRedis asks for a free port, and for one that is taken.
func TestPortLikeRedis(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	_, busy, _ := net.SplitHostPort(taken.Addr().String())
	play := func(addr string) (log []exchange) {
		c := dialCompat(t, addr)
		_, first, _ := net.SplitHostPort(addr)
		second := strconv.Itoa(freeport.For(t))
		for _, to := range []struct{ name, port string }{{"a free one", second}, {"a taken one", busy}, {"the first", first}, {"none", "0"}, {"the first again", first}} {
			said := c.step(t, "config set port "+to.port, nil)
			for _, port := range []string{first, second} {
				if conn, err := net.Dial("tcp", "127.0.0.1:"+port); err == nil {
					conn.Close()
					said += map[string]string{first: "first\n", second: "second\n"}[port]
				}
			}
			log = append(log, exchange{to.name, said})
		}
		return log
	}
	got := play(testNode(t, "--port", strconv.Itoa(freeport.For(t))).Addr().String())
	sameAnswers(t, got, func() []exchange { return play(redisPeer(t, t.TempDir())) })
}
