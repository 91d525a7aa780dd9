//go:build unix

package main

import (
	"bufio"
	"fmt"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// comparedServer is one of the servers that a duel compares.
type comparedServer struct {
	name, program, port, dir string // program is "" for ours
	pid                      int
	control                  net.Conn
	replies                  *bufio.Reader
}

const password = "secret"

// startSides starts our server and, if there is one, a real one, each in a directory of its own.
func startSides(t *testing.T, args func(dir, port string) []string) []*comparedServer {
	t.Helper()
	sides := []*comparedServer{startSide(t, "", t.TempDir(), args)}
	if path := recording.Server(); path != "" {
		sides = append(sides, startSide(t, path, t.TempDir(), args))
	}
	return sides
}

func startSide(t *testing.T, program, dir string, args func(dir, port string) []string) *comparedServer {
	t.Helper()
	s := &comparedServer{name: "ours", program: program, port: freePort(t), dir: dir}
	cmd, out := serverCommand(t, dir, args(dir, s.port)...)
	if program != "" {
		s.name, cmd.Path = "real", program
	}
	start(t, cmd)
	s.pid = cmd.Process.Pid
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s says:\n%s", s.name, panicOrLogTail(out.String()))
		}
	})
	s.connect(t)
	return s
}

// panicOrLogTail returns the report of a panic or, if there is none, the end of the log.
func panicOrLogTail(log string) string {
	if at := strings.Index(log, "panic: "); at >= 0 {
		return log[at:min(len(log), at+4000)]
	}
	return log[max(0, len(log)-3000):]
}

// connect opens the connection for the test's own commands.
func (s *comparedServer) connect(t *testing.T) {
	t.Helper()
	awaitLogin(t, s.port, password).Close()
	var err error
	if s.control, err = net.Dial("tcp", "127.0.0.1:"+s.port); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.control.Close() })
	s.replies = bufio.NewReader(s.control)
	if got := s.ask(t, "AUTH", password); got.Text != "OK" {
		t.Fatalf("%s: AUTH: %v", s.name, got)
	}
	s.ask(t, "DEBUG", "REPLYBUFFER", "RESIZING", "0") // otherwise it depends on the time how much a client may ask Redis for before its login
}

// ask sends one of the test's own commands.
func (s *comparedServer) ask(t *testing.T, argv ...string) resp.Value {
	t.Helper()
	v, err := s.try(argv...)
	if err != nil {
		t.Fatalf("%s does not answer %q: %v", s.name, argv, err)
	}
	return v
}

func (s *comparedServer) try(argv ...string) (resp.Value, error) {
	_ = s.control.SetDeadline(time.Now().Add(testTimeout))
	if _, err := s.control.Write(resp.AppendCommand(nil, argv...)); err != nil {
		return resp.Value{}, err
	}
	return resp.ReadValue(s.replies)
}

// checkSameData checks that both servers have the same keys and values.
func checkSameData(t *testing.T, sides []*comparedServer, after []string) {
	t.Helper()
	if len(sides) < 2 || sides[0].digest(t) == sides[1].digest(t) {
		return
	}
	// The difference may be an expired key, which is deleted when somebody looks for it.
	if found := differingKeys(t, sides); found != "" || sides[0].digest(t) != sides[1].digest(t) {
		t.Fatalf("the data differ:\n%s\nafter\n%s", found, strings.Join(after, "\n"))
	}
}

func (s *comparedServer) digest(t *testing.T) string {
	t.Helper()
	return s.ask(t, "DEBUG", "DIGEST").Text
}

// differingKeys lists the keys that differ.
func differingKeys(t *testing.T, sides []*comparedServer) string {
	t.Helper()
	var found []string
	for db := range 16 {
		digests := [2]map[string]string{{}, {}}
		for i, s := range sides {
			s.ask(t, "SELECT", strconv.Itoa(db))
			s.ask(t, "SCAN", "0", "COUNT", "1000000") // deletes expired keys
			for _, key := range s.ask(t, "KEYS", "*").Strings() {
				digests[i][key] = fmt.Sprint(s.ask(t, "TYPE", key).Text, s.ask(t, "DEBUG", "DIGEST-VALUE", key).Strings(), " expires: ", s.ask(t, "TTL", key).Int > 0)
			}
		}
		for i := range digests {
			for key, digest := range digests[i] {
				if digests[1-i][key] != digest {
					found = append(found, fmt.Sprintf("%s %d %q %s", sides[i].name, db, key, digest))
				}
			}
		}
	}
	return strings.Join(found, "\n")
}
