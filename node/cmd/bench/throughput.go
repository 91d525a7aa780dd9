package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
)

// benchmarkLoad is one redis-benchmark test.
type benchmarkLoad struct {
	test         string
	pipeline     int
	commandCount int    // enough for about a second and a half
	fsync        string // appendfsync, "" without an append-only file
	rateLimit    limit  // of the rate

	command string                                  // sent instead of the test's own commands
	words   []string                                // the same, for words that contain spaces
	prepare func(l *serverConn, commands int) error // called before each run; may be nil
}

func loads() []benchmarkLoad {
	rate := limit{ratioAtLeast, 0.7}
	return []benchmarkLoad{
		{test: "GET", pipeline: 1, commandCount: 100_000, rateLimit: rate}, {test: "SET", pipeline: 1, commandCount: 100_000, rateLimit: rate},
		{test: "GET", pipeline: 16, commandCount: 1_000_000, rateLimit: rate}, {test: "SET", pipeline: 16, commandCount: 800_000, rateLimit: rate},
	}
}

// throughputOf returns the measurement that runs the loads.
func throughputOf(all []benchmarkLoad) func(context.Context, *bench) ([]resultRow, error) {
	return func(ctx context.Context, b *bench) ([]resultRow, error) { return b.measureLoads(ctx, all) }
}

// loadSamples are the figures of one server under one load, round by round.
type loadSamples struct{ rate, cpu, writes []float64 }

// measureLoads runs the loads one after the other on the same servers.
func (b *bench) measureLoads(ctx context.Context, all []benchmarkLoad) ([]resultRow, error) {
	servers, err := b.startWithControls(ctx)
	if err != nil {
		return nil, err
	}
	defer killAll(servers)
	var rows []resultRow
	for _, l := range all {
		l.commandCount = b.scaledSize(l.commandCount)
		got, err := b.runInterleaved(ctx, servers, l)
		if err != nil {
			return nil, err
		}
		rows = append(rows, l.rows(got)...)
	}
	return rows, nil
}

// runInterleaved runs the load on each server in turn, again and again, in the reverse order every other time. An extra round at the beginning
// warms up.
func (b *bench) runInterleaved(ctx context.Context, servers []*server, l benchmarkLoad) (map[serverKind]*loadSamples, error) {
	got := map[serverKind]*loadSamples{ours: {}, redis: {}, controlRedis: {}}
	order := slices.Clone(servers)
	for round := range b.scaledRounds(6) + 1 {
		one := l
		if round == 0 {
			one.commandCount /= 5
		}
		for _, s := range order {
			if err := one.setUp(ctx, s); err != nil {
				return nil, err
			}
			before := s.usage()
			rate, err := one.run(ctx, s)
			if err != nil {
				return nil, err
			}
			after := s.usage()
			if round == 0 {
				continue
			}
			perMillion := 1e6 / float64(l.commandCount)
			g := got[s.kind]
			g.rate = append(g.rate, rate)
			g.cpu = append(g.cpu, (after.cpuSeconds-before.cpuSeconds)*perMillion)
			g.writes = append(g.writes, (after.writeSyscalls-before.writeSyscalls)/float64(l.commandCount)*16_000)
		}
		slices.Reverse(order)
		fmt.Fprint(b.progress, ".")
	}
	return got, nil
}

// setUp prepares a server for the load.
func (l benchmarkLoad) setUp(ctx context.Context, s *server) error {
	if l.prepare == nil {
		return nil
	}
	c, err := dial(ctx, s)
	if err != nil {
		return err
	}
	defer c.close()
	if err := l.prepare(c, l.commandCount); err != nil {
		return fmt.Errorf("preparing %s for %s: %w", s.kind, l.test, err)
	}
	return nil
}

// clientCount is the number of connections of every load.
const clientCount = 50

// run runs the load on a server and returns commands per second.
func (l benchmarkLoad) run(ctx context.Context, s *server) (float64, error) {
	args := []string{
		"-h", "127.0.0.1", "-p", strconv.Itoa(s.port), "-n", strconv.Itoa(l.commandCount), "-c", strconv.Itoa(clientCount),
		"-P", strconv.Itoa(l.pipeline), "-d", "3", "--csv",
	}
	title := l.test
	switch {
	case l.words != nil:
		title = strings.Join(l.words, " ")
		args = append(args, l.words...)
	case l.command == "":
		args = append(args, "-t", strings.ToLower(l.test))
	default:
		title = l.command
		args = append(append(args, "-r", strconv.Itoa(l.commandCount)), strings.Fields(l.command)...)
	}
	cmd := exec.CommandContext(ctx, "redis-benchmark", args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	text, err := cmd.Output()
	if err != nil {
		return 0, fmt.Errorf("redis-benchmark on %s: %w\n%s", s.kind, err, stderr.Bytes())
	}
	for line := range strings.Lines(string(text)) {
		if rest, found := strings.CutPrefix(line, `"`+title+`","`); found {
			rate, _, _ := strings.Cut(rest, `"`)
			return strconv.ParseFloat(rate, 64)
		}
	}
	return 0, errors.New("redis-benchmark printed no figure:\n" + string(text))
}

func (l benchmarkLoad) rows(got map[serverKind]*loadSamples) []resultRow {
	pair := func(what, unit string, of func(*loadSamples) []float64, lim limit) resultRow {
		a, first, second := of(got[ours]), of(got[redis]), of(got[controlRedis])
		both := make([]float64, len(first)) // the node runs between the two, so their mean is free of the machine's drift
		for i := range both {
			both[i] = (first[i] + second[i]) / 2
		}
		name := fmt.Sprintf("%s -P %d %s", l.test, l.pipeline, what)
		if l.fsync != "" {
			name += ", appendfsync " + l.fsync
		}
		return resultRow{
			label: name, unit: unit, ours: median(a), real: median(both),
			ratio: medianRatio(a, both), controlRatio: medianRatio(second, first), limit: lim,
		}
	}
	rows := []resultRow{
		pair("rate", "1/s", func(s *loadSamples) []float64 { return s.rate }, l.rateLimit),
		pair("CPU time", "s/million", func(s *loadSamples) []float64 { return s.cpu }, limit{}),
	}
	if l.pipeline > 1 {
		rows = append(rows, pair("writes", "calls/16000", func(s *loadSamples) []float64 { return s.writes }, limit{ratioAtMost, 1.25}))
	}
	return rows
}

// suiteTests are the tests of redis-benchmark that must finish.
const suiteTests = "set,get,incr,lpush,rpush,lpop,rpop,sadd,hset,spop,zadd,zpopmin,lrange,mset"

func measureSuite(ctx context.Context, b *bench) ([]resultRow, error) {
	s, err := b.start(ctx, ours)
	if err != nil {
		return nil, err
	}
	defer s.kill()
	cmd := exec.CommandContext(ctx, "redis-benchmark", "-h", "127.0.0.1", "-p", strconv.Itoa(s.port), "-t", suiteTests,
		"-n", strconv.Itoa(b.scaledSize(100_000)), "-q", "--csv")
	text, err := cmd.CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("redis-benchmark -t %s: %w\n%s", suiteTests, err, text)
	}
	done := strings.Count(string(text), "\n") - 1 // the first line is a heading
	if done < strings.Count(suiteTests, ",")+1 || strings.Contains(string(text), "Error") {
		return nil, fmt.Errorf("redis-benchmark -t %s did not finish:\n%s", suiteTests, text)
	}
	return []resultRow{{label: "redis-benchmark's tests", unit: "tests", ours: float64(done), limit: limit{limitMustFinish, 0}}}, nil
}
