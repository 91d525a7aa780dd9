package config

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// oracle is a real redis-server that listens on a unix socket only, so that any bind and port can be tried on it.
type oracle struct {
	version version.Version
	dir     string
	stderr  bytes.Buffer
	stdout  bytes.Buffer
	cmd     *exec.Cmd
	exited  chan struct{}
	conn    net.Conn
	rd      *bufio.Reader
}

// startOracle runs the real server of a version with args, which should not contain port and unixsocket: those are added at the end.
// A server that did not come up has a nil conn, and so has one that is not there: what is recorded stands in for it.
func startOracle(t *testing.T, v version.Version, conf *string, stdin string, args ...string) *oracle {
	t.Helper()
	dir, err := os.MkdirTemp("/tmp", "cfg") // short: a socket's path is limited
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	o := &oracle{version: v, dir: dir, exited: make(chan struct{})}
	socket := filepath.Join(dir, "s")
	path := recording.ServerOf(v)
	if path == "" {
		return o
	}
	args = recording.ReservePortsIn(args)
	if conf != nil {
		args = append([]string{o.writeConf(t, recording.ReservePorts(*conf))}, args...)
	}
	args = append(args, "--port", "0", "--unixsocket", socket)
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	o.cmd = exec.CommandContext(ctx, path, args...)
	o.cmd.Dir, o.cmd.Stdout, o.cmd.Stderr = dir, &o.stdout, &o.stderr
	o.cmd.Stdin = strings.NewReader(stdin)
	if err := o.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = o.cmd.Wait()
		close(o.exited)
	}()
	t.Cleanup(func() {
		cancel()
		<-o.exited
		if o.conn != nil {
			o.conn.Close()
		}
	})
	o.dial(t, socket)
	return o
}

// writeConf writes redis.conf, and returns its path.
func (o *oracle) writeConf(t *testing.T, conf string) string {
	t.Helper()
	file := filepath.Join(o.dir, "redis.conf")
	if err := os.WriteFile(file, []byte(conf), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// dial waits until the server listens or is gone.
func (o *oracle) dial(t *testing.T, socket string) {
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	for {
		if conn, err := net.Dial("unix", socket); err == nil {
			o.conn, o.rd = conn, bufio.NewReader(conn)
			return
		}
		select {
		case <-o.exited:
			return
		case <-tick.C:
		}
	}
}

// do sends a command whose reply is a line: an error's begins with "-".
func (o *oracle) do(t *testing.T, args ...string) string {
	t.Helper()
	v := o.ask(t, args...)
	if v.Err() != nil {
		return "-" + v.Text
	}
	return v.Raw()
}

func (o *oracle) ask(t *testing.T, args ...string) resp.Value {
	t.Helper()
	if _, err := o.conn.Write(resp.AppendCommand(nil, args...)); err != nil {
		t.Fatal(err)
	}
	v, err := resp.ReadValue(o.rd)
	if err != nil {
		t.Fatalf("%q: %v", args, err)
	}
	return v
}

// hideDir returns what was said with the server's folder, which is another one in each run, replaced. A development build gets
// the number of its release.
func (o *oracle) hideDir(said string) string {
	return strings.NewReplacer(o.dir, "<dir>", "(Redis 255.255.255)", "(Redis "+o.version.Release()+")").Replace(said)
}

// values are directives and their values, one a line.
func (o *oracle) values(all map[string]string) string {
	var lines []string
	for name, value := range all {
		lines = append(lines, fmt.Sprintf("%s %q\n", name, value))
	}
	slices.Sort(lines)
	return o.hideDir(strings.Join(lines, ""))
}

// get is CONFIG GET as a map.
func (o *oracle) get(t *testing.T, patterns ...string) map[string]string {
	t.Helper()
	v := o.ask(t, append([]string{"CONFIG", "GET"}, patterns...)...)
	if !v.Is(resp.Array) {
		t.Fatalf("CONFIG GET %q: got %v, want an array", patterns, v)
	}
	return v.Fields()
}

// asMap is Get as a map.
func asMap(pairs []Pair) map[string]string {
	out := map[string]string{}
	for _, p := range pairs {
		out[p.Name] = p.Value
	}
	return out
}
