package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"

	"redislab/node/testkit/freeport"
)

// attack is what hostile clients do to a server of its own, and what it costs.
type attack struct {
	rows  []resultRow // without the figures
	start serverStarter
	do    func(ctx context.Context, v attackedServer) ([]float64, error) // returns a figure for each row
}

// attackedServer is the server under attack, with a connection to it.
type attackedServer struct {
	*server
	*serverConn
	b *bench
}

// attacks returns the attacks in the order of the table. A figure may be worse than Redis's by as much as two runs of the same server
// differ.
func attacks() []attack {
	noWorse := limit{ratioAtMost, 1.2}
	one := func(what, unit string) []resultRow { return []resultRow{{label: what, unit: unit, limit: noWorse}} }
	never := func(what, unit string) []resultRow {
		return []resultRow{{label: what, unit: unit, limit: limit{oursAtMost, 0}, zeroIsValid: true}}
	}
	return []attack{
		{[]resultRow{{label: "KEYS and PUBLISH with patterns of 10 MB", unit: "ms", limit: limit{oursAtMost, 1000}}}, startPlain(), matchHugePattern},
		{never("keys lost, of 100, to a master with a damaged snapshot", "keys"), startPlain("--rdbcompression", "no"), syncCorruptSnapshot},
		{[]resultRow{
			{label: "300 000 GETs of 1 kB, unread: memory", unit: "MB", limit: noWorse},
			{label: "the same when the client has left", unit: "MB", limit: limit{oursAtMost, 50}},
		}, startPlain(), measureUnreadOutput},
		{one("1 GB of replies, unread: others' longest wait", "ms"), startPlain(), measureBystanderLatency(1, writeBigString(1000), sendWithoutReading("GET big\r\n", 1_000_000))},
		{one("256 MB for three replicas that do not read: memory", "MB"), startPlain("--client-output-buffer-limit", "replica 0 0 0"), measureStalledReplicas},
		{one("2 million GETs before login, unread: memory", "MB"), startPlain("--requirepass", password), floodWithoutAuth},
		{never("writes refused, of 10, after BGSAVE without descriptors", "writes"), startWrapped("sh", "-c", `ulimit -n 200 && exec "$0" "$@"`), exhaustDescriptors},
		{never("places, of 4, where others can read a password", "places"), startFromFile, searchLeakedPasswords},
		{never("lines that a stranger wrote into sentinel.conf", "lines"), startAsSentinel, injectConfigLines},
		{one("BGSAVE with a string of 256 MB: others' longest wait", "ms"), startPlain(), measureBystanderLatency(1, writeBigString(256<<20), save)},
		{one("SORT of 300 000 numbers: others' longest wait", "ms"), startPlain(), measureBystanderLatency(1, fillNumbers, sortNumbers)},
		{one("BGSAVE of 2 million keys: others' p99", "ms"), startPlain(), measureBystanderLatency(0.99, twoDataSets, save)},
		{never("files of a save that was killed with its container", "files"), startWrapped(pid1Wrapper...), killDuringSaves},
		{one("a million subscriptions: memory", "MB"), startPlain(), subscribe},
		{one("maxmemory 1gb, values of 100 to 1000 bytes: memory", "MB"), startPlain("--maxmemory-policy", "allkeys-lru"), overfillMaxmemory},
	}
}

func measureAttack(ctx context.Context, b *bench) (rows []resultRow, err error) {
	for _, a := range attacks() {
		figures := map[serverKind][]float64{}
		for _, k := range []serverKind{redis, ours} {
			if figures[k], err = a.runAgainst(ctx, b, k); err != nil {
				return rows, fmt.Errorf("%s, %s: %w", a.rows[0].label, k, err)
			}
		}
		for i, r := range a.rows {
			r.ours, r.real = figures[ours][i], figures[redis][i]
			rows = append(rows, r)
		}
		fmt.Fprint(b.progress, ".")
	}
	return rows, nil
}

func (a attack) runAgainst(ctx context.Context, b *bench, k serverKind) ([]float64, error) {
	s, err := a.start(ctx, b, k)
	if err != nil {
		return nil, err
	}
	defer s.kill()
	l, err := dial(ctx, s)
	if err != nil {
		return nil, err
	}
	defer l.close()
	return a.do(ctx, attackedServer{s, l, b})
}

// serverStarter starts a server for an attack.
type serverStarter func(ctx context.Context, b *bench, k serverKind) (*server, error)

func startPlain(directives ...string) serverStarter {
	return func(ctx context.Context, b *bench, k serverKind) (*server, error) {
		return b.start(ctx, k, directives...)
	}
}

// pid1Wrapper makes the server process 1 of its own, as in a container.
var pid1Wrapper = []string{"unshare", "-rpf", "--kill-child"}

// startWrapped starts the server through another program.
func startWrapped(program ...string) serverStarter {
	return func(ctx context.Context, b *bench, k serverKind) (*server, error) {
		dir, err := os.MkdirTemp(b.dir, "server-")
		if err != nil {
			return nil, fmt.Errorf("making a server's folder: %w", err)
		}
		return b.startThrough(ctx, k, dir, program...)
	}
}

func (b *bench) startThrough(ctx context.Context, k serverKind, dir string, program ...string) (*server, error) {
	port, err := freeport.Take()
	if err != nil {
		return nil, err
	}
	words := slices.Concat(program, []string{b.binaryFor(k)}, serverArgs(dir, port))
	return b.run(ctx, k, dir, port, exec.Command(words[0], words[1:]...))
}

// startFromFile gives the server a configuration file that only its user can read, and a password as an argument.
func startFromFile(ctx context.Context, b *bench, k serverKind) (*server, error) {
	dir, err := os.MkdirTemp(b.dir, "server-")
	if err != nil {
		return nil, fmt.Errorf("making a server's folder: %w", err)
	}
	port, err := freeport.Take()
	if err != nil {
		return nil, err
	}
	file := filepath.Join(dir, "redis.conf")
	if err := os.WriteFile(file, []byte("slowlog-log-slower-than 0\n"), 0o600); err != nil {
		return nil, fmt.Errorf("writing a configuration file: %w", err)
	}
	return b.launch(ctx, k, dir, port, append([]string{file}, serverArgs(dir, port, "--requirepass", password)...)...)
}

func startAsSentinel(ctx context.Context, b *bench, k serverKind) (*server, error) {
	return b.startSentinel(ctx, k, "sentinel monitor "+masterName+" 127.0.0.1 "+strconv.Itoa(unusedPort)+" 1\n")
}
