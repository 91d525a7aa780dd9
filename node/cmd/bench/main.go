package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"redislab/node/base/product"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// measurement is one thing to measure.
type measurement struct {
	name, description string
	measure           func(context.Context, *bench) ([]resultRow, error)
}

func measurements() []measurement {
	return []measurement{
		{"start", "process start to the first PONG", measureStart},
		{"throughput", "GET and SET, 50 clients, -P 1 and -P 16: rate, CPU time, write calls", throughputOf(loads())},
		{"scripts", "EVAL with one command and with a thousand", throughputOf(scriptLoads())},
		{"streams", "XADD, and what a consumer group does for each entry: XREADGROUP and XACK", throughputOf(streamLoads())},
		{"types", "GEOSEARCH among 10 000 places, and PFADD", throughputOf(otherTypeLoads())},
		{"memory", "bytes per key", measureMemory},
		{"cluster", "GET, SET and bytes per key of a node in cluster mode", measureCluster},
		{"reshard", "1000 slots of the data set moved by redis-cli --cluster reshard, while a client writes and reads", measureReshard},
		{"save", "writing the data set to an RDB file", measureSave},
		{"load", "starting from that file", measureRDBLoad},
		{"append", "SET with an append-only file, appendfsync everysec and always", measureAOFWrites},
		{"log", "starting from a log of a million commands, rewriting it, and GETs meanwhile", measureAOF},
		{"partial", "partial resynchronization", measurePartialSync},
		{"sync", "full synchronization of a replica, and GETs meanwhile", measureFullSync},
		{"failover", "sentinels replace a killed master: until a client can write again", measureFailover},
		{"election", "a cluster replaces a killed master: until a client can write again", measureElection},
		{"handover", "CLUSTER FAILOVER while a client writes: its longest wait", measureHandover},
		{"attack", "what clients that mean ill cost a server and others", measureAttack},
		{"suite", "redis-benchmark's own tests run to their end", measureSuite},
	}
}

// options are the options on the command line.
type options struct {
	only   []string
	quick  bool
	strict bool
	kills  int
	server string
	node   string
}

func parseOptions(args []string, errOut io.Writer) (options, error) {
	var o options
	var only string
	flags := flag.NewFlagSet("bench", flag.ContinueOnError)
	flags.SetOutput(errOut)
	flags.StringVar(&only, "only", "", "measure only these `items`, with commas between")
	flags.BoolVar(&o.quick, "quick", false, "smaller loads and fewer rounds: a first idea, not a verdict")
	flags.BoolVar(&o.strict, "strict", false, "exit with status 1 when a limit is missed")
	flags.IntVar(&o.kills, "kills", 20, "how many `masters` of clusters are killed on each side")
	flags.StringVar(&o.server, "redis-server", "redis-server", "the real server: `program` on PATH or a path")
	flags.StringVar(&o.node, "node", "", "measure this `program` instead of a node built for the run")
	flags.Usage = func() {
		fmt.Fprintln(errOut, "usage: bench [flags]\n\nflags:")
		flags.PrintDefaults()
		fmt.Fprintln(errOut, "\nitems:")
		for _, it := range measurements() {
			fmt.Fprintf(errOut, "  %-12s %s\n", it.name, it.description)
		}
	}
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	if flags.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q: see --help", flags.Arg(0))
	}
	for name := range strings.SplitSeq(only, ",") {
		if name == "" {
			continue
		}
		if !slices.ContainsFunc(measurements(), func(it measurement) bool { return it.name == name }) {
			return o, fmt.Errorf("--only %s: there is no such item, --help lists them", name)
		}
		o.only = append(o.only, name)
	}
	return o, nil
}

// run runs the program and returns its exit status: 0 done, 1 failed (or a limit missed, when strict), 2 wrong usage.
func run(ctx context.Context, args []string, out, errOut io.Writer) int {
	o, err := parseOptions(args, errOut)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(errOut, "bench:", err)
		return 2
	}
	rows, err := measure(ctx, o, errOut)
	if len(rows) > 0 {
		fmt.Fprint(out, formatTable(rows))
	}
	if err != nil {
		fmt.Fprintln(errOut, "bench:", err)
		return 1
	}
	if missed := missedLimits(rows); missed > 0 && o.strict {
		fmt.Fprintf(errOut, "bench: %d limits missed\n", missed)
		return 1
	}
	return 0
}

// bench is one run with its servers.
type bench struct {
	options
	dir           string // has a directory for every server
	nodeBin       string
	redisBin      string
	progress      io.Writer
	servers       []*server
	filledServers map[serverKind]*server // with the data set, started when first asked for
	memory        map[serverKind]memoryPerKey
}

func measure(ctx context.Context, o options, progress io.Writer) (rows []resultRow, err error) {
	b, err := newBench(ctx, o, progress)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, b.close()) }()
	for _, it := range measurements() {
		if len(o.only) > 0 && !slices.Contains(o.only, it.name) {
			continue
		}
		began := time.Now()
		fmt.Fprintf(progress, "%s: %s ", it.name, it.description)
		got, err := it.measure(ctx, b)
		if err != nil {
			fmt.Fprintln(progress)
			return rows, fmt.Errorf("%s: %w", it.name, err)
		}
		fmt.Fprintf(progress, "(%.1f s)\n", time.Since(began).Seconds())
		rows = append(rows, got...)
	}
	return rows, nil
}

func newBench(ctx context.Context, o options, progress io.Writer) (*bench, error) {
	for _, program := range []string{"redis-benchmark", cmp.Or(o.node, "go")} {
		if _, err := exec.LookPath(program); err != nil {
			return nil, fmt.Errorf("a program is missing: %w (Debian: apt install redis-server redis-tools)", err)
		}
	}
	realServer, err := product.LookReal(o.server)
	if err != nil {
		return nil, fmt.Errorf("a program is missing: %w (Debian: apt install redis-server)", err)
	}
	dir, err := os.MkdirTemp("", "redislab-bench-")
	if err != nil {
		return nil, fmt.Errorf("making a folder for the servers: %w", err)
	}
	b := &bench{
		options: o, dir: dir, redisBin: realServer, nodeBin: o.node, progress: progress,
		filledServers: map[serverKind]*server{}, memory: map[serverKind]memoryPerKey{},
	}
	if o.node == "" {
		if err := b.buildNode(ctx); err != nil {
			return nil, errors.Join(err, b.close())
		}
	}
	return b, nil
}

func (b *bench) buildNode(ctx context.Context) error {
	b.nodeBin = filepath.Join(b.dir, "redislab-node")
	cmd := exec.CommandContext(ctx, "go", "build", "-o", b.nodeBin, "redislab/node/cmd/redislab-node")
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if text, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("building the node (bench runs inside the module): %w\n%s", err, text)
	}
	return nil
}

func (b *bench) close() error {
	killAll(b.servers)
	return os.RemoveAll(b.dir)
}

// scaledSize returns the size of a load, which is a tenth when quick.
func (b *bench) scaledSize(full int) int {
	if b.quick {
		return full / 10
	}
	return full
}

// scaledRounds returns the number of repetitions, which is at most two when quick.
func (b *bench) scaledRounds(full int) int {
	if b.quick {
		return min(full, 2)
	}
	return full
}
