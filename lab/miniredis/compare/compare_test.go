// Package compare compares redislab/lab/miniredis with miniredis itself. It is a module of its own, so that the main module does not depend
// on miniredis.
package compare

import (
	"bufio"
	"fmt"
	"net"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	theirs "github.com/alicebob/miniredis/v2"
	theirserver "github.com/alicebob/miniredis/v2/server"

	"redislab/lab"
	"redislab/lab/inproc"
	ours "redislab/lab/miniredis"
	ourserver "redislab/lab/miniredis/server"
)

func TestSameResults(t *testing.T) {
	text, err := os.ReadFile("steps.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, paragraph := range strings.Split(string(text), "\n\n")[1:] {
		a, b := &player{t: t, server: reflect.ValueOf(ours.RunT(t))}, &player{t: t, server: reflect.ValueOf(theirs.RunT(t))}
		for line := range strings.Lines(paragraph) {
			line, differs := strings.CutPrefix(strings.TrimSpace(line), "! ")
			if got, want := a.play(line), b.play(line); got != want && !differs {
				t.Errorf("%s: got %s, want %s", line, got, want)
			} else if got == want && differs {
				t.Errorf("%s: both give %s, want a difference", line, got)
			}
		}
	}
}

// The functions and variables of the packages have the same types.
var (
	_ = []func() *ours.Miniredis{ours.NewMiniRedis}
	_ = []func(ours.Tester) *ours.Miniredis{ours.RunT}
	_ = []ours.Tester{theirs.Tester(nil)}
	_ = []ours.T{theirs.T(nil)}
	_ = []*int{&ours.DumpMaxLineLen, &theirs.DumpMaxLineLen}
	_ = []any{ours.StreamEntry(theirs.StreamEntry{}), ours.PubsubMessage(theirs.PubsubMessage{}), ours.PubsubPmessage(theirs.PubsubPmessage{})}
)

func TestSameMethodsAndFields(t *testing.T) {
	var missing []string
	for _, pair := range [][2]any{
		{new(ours.Miniredis), new(theirs.Miniredis)}, {new(ours.RedisDB), new(theirs.RedisDB)}, {new(ours.Subscriber), new(theirs.Subscriber)},
		{new(ourserver.Server), new(theirserver.Server)}, {new(ourserver.Peer), new(theirserver.Peer)}, {new(ourserver.Writer), new(theirserver.Writer)},
	} {
		got, want := reflect.TypeOf(pair[0]), reflect.TypeOf(pair[1])
		for m := range want.Methods() {
			if own, ok := got.MethodByName(m.Name); !ok || own.Type.String() != m.Type.String() {
				missing = append(missing, want.Elem().Name()+"."+m.Name)
			}
		}
		for f := range want.Elem().Fields() {
			if own, ok := got.Elem().FieldByName(f.Name); f.IsExported() && (!ok || own.Type != f.Type) {
				missing = append(missing, want.Elem().Name()+"."+f.Name)
			}
		}
	}
	if want := []string{"Server.Dispatch", "Peer.SwitchResp3"}; !slices.Equal(missing, want) {
		t.Errorf("missing or of another type: got %q, want only %q, which README.md lists", missing, want)
	}
}

// BenchmarkStart starts the servers in turn, and reports the medians: until the start returns, and until a new connection has its first
// reply.
func BenchmarkStart(b *testing.B) {
	starts := map[string]func() (addr string, stop func()){
		"miniredis": func() (string, func()) { s := theirs.RunT(b); return s.Addr(), s.Close },
		"ours":      func() (string, func()) { s := ours.RunT(b); return s.Addr(), s.Close },
		"inproc": func() (string, func()) {
			l, err := lab.Start(b.Context(), lab.Single(), inproc.New())
			if err != nil {
				b.Fatal(err)
			}
			return l.Nodes()[0].Addr(), func() { l.Close() }
		},
	}
	times := map[string][]time.Duration{}
	for b.Loop() {
		for name, start := range starts { // in another order each time
			began := time.Now()
			addr, stop := start()
			started := time.Since(began)
			ping(b, addr)
			times[name+"-reply"] = append(times[name+"-reply"], time.Since(began))
			times[name+"-start"] = append(times[name+"-start"], started)
			stop()
		}
	}
	median := func(name string) float64 {
		return float64(slices.Sorted(slices.Values(times[name]))[len(times[name])/2])
	}
	for name := range times {
		b.ReportMetric(median(name)/1e3, name+"-µs")
	}
	b.ReportMetric(median("ours-start")/median("miniredis-start"), "start-ratio")
	b.ReportMetric(median("ours-reply")/median("miniredis-reply"), "reply-ratio")
}

func ping(b *testing.B, addr string) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprint(conn, "*1\r\n$4\r\nPING\r\n")
	if got, err := bufio.NewReader(conn).ReadString('\n'); got != "+PONG\r\n" {
		b.Fatalf("got %q, %v, want +PONG", got, err)
	}
}
