package node_test

import (
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"redislab/node"
	"redislab/node/engine/command"
	"redislab/node/internal/nodetest"
)

func TestTranscripts(t *testing.T) { nodetest.Run(t, nil) }

func TestSentinelArgs(t *testing.T) {
	for args, want := range map[string]string{
		"--sentinel f --hz 1": "f --hz 1 --sentinel",
		"--sentinel --hz 1":   "--sentinel --hz 1",
		"--sentinel":          "--sentinel",
	} {
		got := node.SentinelArgs(strings.Fields(args))
		if !slices.Equal(got, strings.Fields(want)) {
			t.Errorf("SentinelArgs(%s) = %v, want %s", args, got, want)
		}
	}
}

func TestEmbeddedSessions(t *testing.T) {
	commands, err := node.NewCommands(func(s *command.Spec) command.Handler { return s.Handler })
	if err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		e, err := node.Embed(node.Config{}, commands, nil, func() int64 { return 5000 })
		if err != nil {
			t.Fatal(err)
		}
		e.Connect(nil, nil).Do(0, "SET", "k", "v", "EX", "2")
		client, conn := net.Pipe()
		var session *node.Session
		session = e.Connect(conn, func(argv [][]byte, known bool) func(int, string) bool {
			if string(argv[0]) == "PING" {
				return nil
			}
			return func(int, string) bool {
				_, _ = session.Write([]byte("+hook\r\n"))
				if !known {
					session.Quit()
				}
				return !known
			}
		})
		_, _ = io.WriteString(client, "PING\r\nEXPIRETIME k\r\nBYE\r\n")
		got, err := io.ReadAll(client)
		const want = "+PONG\r\n+hook\r\n:7\r\n+hook\r\n"
		if err != nil || string(got) != want {
			t.Errorf("replies = %q, %v; want %q", got, err, want)
		}
		session.Wait()
	})
}
