package server_test

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"testing/synctest"

	"redislab/lab/internal/tests/testkit"
	"redislab/lab/miniredis"
	"redislab/lab/miniredis/server"
	"redislab/node/resp"
)

// connect returns a function that sends a command, and returns the reply and the error.
func connect(s *server.Server) func(command string) string {
	client, conn := net.Pipe()
	s.ServeConn(conn)
	in := bufio.NewReader(client)
	return func(command string) string {
		_, _ = io.WriteString(client, command+"\r\n") // the read fails too
		v, err := resp.ReadValue(in)
		return testkit.List(v.Raw(), err)
	}
}

func TestCommandsAndHook(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := miniredis.NewMiniRedis()
		defer m.Close()
		s := m.Server()
		greet := func(c *server.Peer, cmd string, args []string) { c.WriteBulk(fmt.Sprint(cmd, args, c.Resp3)) }
		testkit.Must(t, s.Register("greet", greet, server.ReadOnlyOption()))
		for name, isReadOnly := range map[string]bool{"Greet": true, "get": true, "set": false} {
			testkit.Match(t, "Register "+name, s.Register(name, greet), "command already registered…")
			testkit.Equal(t, name+" is read-only", s.IsReadOnlyCommand(name), isReadOnly)
		}
		send := connect(s)
		testkit.Equal(t, "PING", send("PING"), "PONG, <nil>")
		testkit.Equal(t, "GREET", send("greet you"), "GREET[you] false, <nil>")
		s.SetPreHook(func(c *server.Peer, cmd string, _ ...string) bool {
			if cmd != "GET" {
				return false
			}
			c.WriteError("ERR bye")
			c.Close()
			return true
		})
		testkit.Equal(t, "PING past the hook", send("PING"), "PONG, <nil>")
		testkit.Equal(t, "ClientsLen", s.ClientsLen(), 1)
		testkit.Equal(t, "GET", send("GET k"), "ERR bye, <nil>")
		synctest.Wait()
		testkit.Equal(t, "ClientsLen after the peer's Close", s.ClientsLen(), 0)
		s.Close()
		testkit.Equal(t, "PING after Close", connect(s)("PING"), ", EOF")
		testkit.Equal(t, "TotalCommands", s.TotalCommands(), 3)
		testkit.Equal(t, "TotalConnections", s.TotalConnections(), 1)
	})
}

func TestPeerWritesItsProtocol(t *testing.T) {
	for isResp3, want := range map[bool]string{false: "*2\r\n+OK\r\n$-1\r\n", true: "%1\r\n+OK\r\n_\r\n"} {
		var out strings.Builder
		peer := server.NewPeer(bufio.NewWriter(&out))
		peer.Resp3 = isResp3
		peer.WriteMapLen(1)
		peer.Block(func(w *server.Writer) { w.WriteOK() })
		peer.WriteNull()
		peer.Flush()
		testkit.Equal(t, "reply", out.String(), want)
	}
}

func TestServeUntilClose(t *testing.T) {
	s := miniredis.RunT(t).Server()
	conn, err := net.Dial("tcp", s.Addr().String())
	testkit.Must(t, err)
	_, err = io.WriteString(conn, "QUIT\r\n")
	reply, _ := io.ReadAll(conn)
	testkit.Must(t, errors.Join(err, conn.Close()))
	testkit.Equal(t, "reply", string(reply), "+OK\r\n")
	s.Close()
	testkit.Equal(t, "Addr after Close", s.Addr(), nil)
}
