package collect_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/proc"
	"redislab/lab/verdict"
	"redislab/node/redis/version"
	"redislab/node/resp"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

// workload has the paragraphs of testdata/writes.txt.
type workload struct {
	creating, others, erasing []string
	dumps                     map[string]string // by the word that stands for them
}

// startWithWorkload starts real servers. It fails the test if they have a write command that the workload lacks.
func startWithWorkload(t *testing.T, topology lab.Topology) (*lab.Lab, workload) {
	t.Helper()
	backend, err := proc.RedisAt(recording.RequireServerOf(t, version.Redis70))
	check(t, err)
	l := lab.Run(t, topology, backend, lab.WithPassword(password))
	text, err := os.ReadFile("testdata/writes.txt")
	check(t, err)
	var paragraphs [][]string
	for paragraph := range strings.SplitSeq(strings.TrimSpace(string(text)), "\n\n") {
		isComment := func(line string) bool { return strings.HasPrefix(line, "#") }
		paragraphs = append(paragraphs, slices.DeleteFunc(strings.Split(paragraph, "\n"), isComment))
	}

	ctx, client := t.Context(), l.MustNode("node-1").Client()
	names, err := client.Do(ctx, "ACL", "CAT", "write").StringSlice()
	check(t, err)
	for _, name := range names {
		isExample := func(line string) bool { return strings.HasPrefix(line+" ", strings.ReplaceAll(name, "|", " ")+" ") }
		if !slices.ContainsFunc(slices.Concat(paragraphs...), isExample) {
			t.Errorf("the workload lacks %s", name)
		}
	}
	check(t, client.Set(ctx, "b", "value", 0).Err()) // a cluster's first node has the slot of b
	dumps := map[string]string{"KEY-DUMP": client.Dump(ctx, "b").Val(), "FUNCTION-DUMP": client.FunctionDump(ctx).Val()}
	return l, workload{paragraphs[0], paragraphs[1], paragraphs[2], dumps}
}

// send reports whether the server has accepted all lines. Applications get errors too, such as for a missing key.
func (w workload) send(t *testing.T, n *lab.Node, prefix string, lines ...string) (ok bool) {
	ok = true
	for _, line := range lines {
		words, _ := resp.SplitArgs(strings.ReplaceAll(line, "@", prefix))
		var args []any
		for _, word := range words {
			if dump, ok := w.dumps[word]; ok {
				word = dump
			}
			args = append(args, word)
		}
		err := n.Do(t.Context(), args...).Err()
		_, isReply := errors.AsType[redis.Error](err)
		if err != nil && !isReply {
			t.Errorf("%s: %v", line, err)
		}
		ok = ok && (err == nil || errors.Is(err, redis.Nil))
	}
	return ok
}

// hookedConn calls a function before it sends INFO.
type hookedConn struct {
	net.Conn
	beforeInfo func()
}

func (c hookedConn) Write(request []byte) (int, error) {
	if bytes.Contains(request, []byte("\nINFO\r")) {
		c.beforeInfo()
	}
	return c.Conn.Write(request)
}

// checkPasses explains two samples with the nodes' logs.
func checkPasses(t *testing.T, l *lab.Lab, when string, beforeSample func()) {
	t.Helper()
	o := optionsFor(l, "node-1")
	o.Interval = time.Millisecond
	o.Dial = func(ctx context.Context, _, addr string) (net.Conn, error) {
		conn, err := l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
		return hookedConn{conn, beforeSample}, err
	}
	result, err := collect.Run(t.Context(), o)
	check(t, err)
	var in evidence.Input
	check(t, result.AddTo(&in))
	for _, n := range l.Nodes() {
		check(t, in.AddPaths(n.Part().LogFile()))
	}
	report, err := in.Explain()
	check(t, err)
	if report.Verdict != verdict.Passed {
		t.Errorf("%s: the verdict is %v, want passed: %s", when, report.Verdict, report.Summary.Happened)
	}
	for _, f := range report.Findings {
		if f.Tense == evidence.Past && !f.IsOver && f.Kind != "flushed" {
			t.Errorf("%s: got %q, want no loss", when, f.Text)
		}
	}
}

// An application may use only one write command. On an empty server, many of them change nothing.
func TestEachWriteAlonePasses(t *testing.T) {
	t.Parallel()
	l, w := startWithWorkload(t, lab.Single())
	n := l.MustNode("node-1")
	for _, line := range slices.Concat(w.creating, w.others) {
		for _, keys := range [][]string{nil, w.creating} {
			w.send(t, n, "", slices.Concat([]string{"flushall"}, keys, []string{"config resetstat"})...)
			if !w.send(t, n, "", line) {
				continue // an application whose only write fails isn't healthy
			}
			checkPasses(t, l, fmt.Sprintf("%s after %d other writes", line, len(keys)), func() {
				w.send(t, n, "", line, "client setinfo lib-name test", "save") // Redis 7.0 lacks SETINFO
			})
		}
	}
}

func TestMixedWritesPass(t *testing.T) {
	t.Parallel()
	for name, topology := range map[string]lab.Topology{
		"single": lab.Single(), "replicated": lab.OneToMany(1), "sentinel": lab.Sentinel(3, 2), "cluster": lab.Cluster(3, 1),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			l, w := startWithWorkload(t, topology.With(lab.Set("appendonly", "yes")))
			for _, tag := range shardTags {
				w.send(t, masterOf(t, l, tag), "", w.erasing...)
			}
			for _, tag := range shardTags {
				w.send(t, masterOf(t, l, tag), tag, refill)
			}
			w.checkUnderLoad(t, l, "at first")
			if name != "single" {
				failOver(t, l, name == "replicated")
				w.checkUnderLoad(t, l, "after a failover")
			}
		})
	}
}

// shardTags are hash tags for each of three shards.
var shardTags = []string{"{b}", "{c}", "{a}"}

// refill stores enough keys to show that a flush is over.
const refill = `eval "for i = 1, 1000 do redis.call('setrange', KEYS[1] .. i, 4000, 'x') end" 1 @`

func (w workload) checkUnderLoad(t *testing.T, l *lab.Lab, when string) {
	t.Helper()
	lines := slices.Concat(w.creating, w.others)
	ctx, stop := context.WithCancel(t.Context())
	var clients sync.WaitGroup
	defer clients.Wait()
	defer stop()
	for seed, tag := range shardTags {
		master, random := masterOf(t, l, tag), rand.New(rand.NewPCG(uint64(seed), 0))
		w.send(t, master, tag, lines...)
		clients.Go(func() {
			for i := 0; i < 20_000 && ctx.Err() == nil; i++ {
				w.send(t, master, tag, lines[random.IntN(len(lines))])
			}
		})
	}
	for range testset.SampleSize(2, 20) {
		checkPasses(t, l, when+", under load", func() {})
	}
	stop()
	clients.Wait()
	checkPasses(t, l, when+", idle", func() {})
}

// failOver replaces the first master without losing a write, and brings that node back as a replica.
func failOver(t *testing.T, l *lab.Lab, isManual bool) {
	t.Helper()
	ctx, old := t.Context(), masterOf(t, l, shardTags[0])
	l.Settle(t)
	if isManual {
		check(t, old.Do(ctx, "FAILOVER").Err())
		if err := old.Do(ctx, "DEL", "missing").Err(); !redis.IsReadOnlyError(err) { // it waits for the failover
			t.Fatalf("a write to the old master: got %v, want READONLY", err)
		}
	} else {
		check(t, old.Kill())
		l.WaitRecovered(t)
	}
	l.Settle(t)
	if masterOf(t, l, shardTags[0]) == old {
		t.Fatalf("the master is still %s, want another one", old.ID())
	}
}

func masterOf(t *testing.T, l *lab.Lab, key string) *lab.Node {
	if l.MustNode("node-1").ClusterID() != "" {
		return l.MasterOf(t, key)
	}
	return l.Master(t)
}
