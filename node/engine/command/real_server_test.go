package command

import (
	"bufio"
	"fmt"
	"net"
	"os/exec"
	"sort"
	"testing"
	"time"

	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
)

// realServer is a connection to a real redis-server started for one test, or only what such a one said before.
type realServer struct {
	t         *testing.T
	recording *recording.Recording
	conn      net.Conn
	r         *bufio.Reader
}

func startPeer(t *testing.T, v version.Version) *realServer {
	t.Helper()
	path := recording.ServerOf(v)
	if path == "" {
		return &realServer{t: t, recording: recording.OpenOf(t, v)}
	}
	dir := t.TempDir()
	cmd := exec.Command(path, "--port", "0", "--unixsocket", dir+"/s", "--save", "", "--dir", dir,
		"--enable-debug-command", "yes", "--cluster-enabled", "no")
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	deadline := time.Now().Add(10 * time.Second)
	again := time.NewTicker(5 * time.Millisecond)
	defer again.Stop()
	for range again.C {
		conn, err := net.Dial("unix", dir+"/s")
		if err == nil {
			t.Cleanup(func() { _ = conn.Close() })
			_ = conn.SetDeadline(time.Now().Add(time.Minute))
			return &realServer{t, recording.OpenOf(t, v), conn, bufio.NewReader(conn)}
		}
		if time.Now().After(deadline) {
			t.Fatalf("redis-server does not listen: %v", err)
		}
	}
	return nil // a ticker's channel is never closed
}

// do sends commands in one pipeline and returns the replies.
func (p *realServer) do(commands ...[]string) []any {
	p.t.Helper()
	var request []byte
	for _, argv := range commands {
		request = resp.AppendCommand(request, argv...)
	}
	sent := make(chan error, 1)
	go func() { // the replies may fill the socket before all is sent
		_, err := p.conn.Write(request)
		sent <- err
	}()
	replies := make([]any, len(commands))
	for i := range commands {
		v, err := parseReply(p.r)
		if err != nil {
			p.t.Fatalf("reply to %q: %v", commands[i], err)
		}
		replies[i] = v
	}
	if err := <-sent; err != nil {
		p.t.Fatal(err)
	}
	return replies
}

func (p *realServer) doOne(argv ...string) any {
	p.t.Helper()
	return p.do(argv)[0]
}

// A reply as read from the wire keeps its type, so that "+a" and "$1 a" differ.
type (
	statusReply string
	errorReply  string
	bulkReply   string
	nullReply   string
	arrayReply  []any
	setReply    []any // sorted
	mapReply    []any // pairs as lists, sorted
)

func parseReply(r *bufio.Reader) (any, error) {
	v, err := resp.ReadValue(r)
	return typedReply(v), err
}

func typedReply(v resp.Value) any {
	items := arrayReply{}
	for _, item := range v.Items {
		items = append(items, typedReply(item))
	}
	switch {
	case v.Kind == resp.Null:
		return nullReply("_")
	case v.Null:
		return nullReply(string(v.Kind) + "-1\r\n")
	case v.Kind == resp.SimpleString:
		return statusReply(v.Text)
	case v.Kind == resp.SimpleError:
		return errorReply(v.Text)
	case v.Kind == resp.Integer:
		return int(v.Int)
	case v.Kind == resp.Array:
		return items
	case v.Kind == resp.Set:
		return setReply(sorted(items))
	case v.Kind == resp.Map:
		pairs := arrayReply{}
		for i := 0; i+1 < len(items); i += 2 {
			pairs = append(pairs, arrayReply{items[i], items[i+1]})
		}
		return mapReply(sorted(pairs))
	}
	return bulkReply(v.Text)
}

func sorted(items []any) []any {
	keys := make(map[int]string, len(items))
	order := make([]int, len(items))
	for i, v := range items {
		order[i], keys[i] = i, fmt.Sprintf("%T %v", v, v)
	}
	sort.Slice(order, func(i, j int) bool { return keys[order[i]] < keys[order[j]] })
	out := make([]any, len(items))
	for i, at := range order {
		out[i] = items[at]
	}
	return out
}

// inEachVersion runs a comparison for each version whose real server the tests know.
func inEachVersion(t *testing.T, compare func(*testing.T, *realServer, *Table)) {
	compare(t, startPeer(t, version.Redis70), newTable(t, allHandlers()))
	for _, v := range recording.AllLater() {
		t.Run(v.String(), func(t *testing.T) { compare(t, startPeer(t, v), newTableOf(t, v, allHandlers())) })
	}
}
