package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"

	"redislab/node"
	"redislab/node/base/product"
	"redislab/node/base/syserr"
	commands "redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/io/transport"
	"redislab/node/redis/version"
)

func main() { os.Exit(run()) }

func run() int {
	setTitle := newTitleSetter() // before anything keeps a part of the command line
	program := applyMark(os.Args[0])
	setVersionByName(program)
	if status, done := runTool(program, os.Args[1:]); done {
		return status
	}
	args := os.Args[1:]
	if len(args) == 1 {
		switch args[0] {
		case "-v", "--version":
			return printVersion()
		case "-h", "--help":
			fmt.Print(usage)
			return 0
		}
	}
	if len(args) > 0 && args[0] == "--hand-over" {
		return handOver(args[1:])
	}
	if len(args) > 0 && (args[0] == "--create-cluster" || args[0] == "--keep-cluster") {
		return createCluster(args[1:], os.Environ(), args[0] == "--keep-cluster")
	}
	if len(args) > 0 && (args[0] == "--health" || args[0] == "--ready") {
		return runHealthCheck(args[1:], args[0] == "--ready")
	}
	raiseMaxProcs()
	if args = node.SentinelArgs(args); isSentinel(program) && !slices.Contains(args, "--sentinel") {
		args = append(args, "--sentinel")
	}
	if err := errors.Join(writeInitialConf(args, os.Getenv(initialConfEnv)), rewriteSubnet(args, os.Getenv(subnetEnv))); err != nil {
		return printStartError(err)
	}
	args, err := withEnvironment(args, os.Environ())
	if err != nil {
		return printStartError(err)
	}
	debug.SetGCPercent(400) // until the size of the data set is known
	set, stdin, err := parseConfig(args)
	if err != nil {
		return printStartError(err)
	}
	startRecord{Args: args, Stdin: stdin}.save()
	if set.Bool("daemonize") && os.Getenv(daemonEnv) == "" && node.Supervisor(set) == "no" {
		if err := daemonize(set, args, stdin); err != nil {
			return printStartError(err)
		}
		return 0
	}
	go commands.Prepare(set.Speaks()) // meanwhile serve waits for the thread that takes signals
	return serve(set, args, stdin, setTitle)
}

// raiseMaxProcs lets more goroutines run at once than there are cores. With two cores, the event loop would otherwise queue behind a
// snapshot and the garbage collector for many milliseconds after each wait. With more threads, the kernel shares the cores fairly.
func raiseMaxProcs() {
	if os.Getenv("GOMAXPROCS") == "" {
		runtime.GOMAXPROCS(max(4, runtime.NumCPU()+2))
	}
}

// simulatedCrashExitCode is the exit status of a sentinel that simulated a crash.
const simulatedCrashExitCode = 99

// isSentinel reports whether the program was started under the name redis-sentinel or valkey-sentinel.
func isSentinel(program string) bool {
	name := filepath.Base(program)
	return strings.Contains(name, "redis-sentinel") || strings.Contains(name, "valkey-sentinel")
}

// applyMark makes the version of a copy from `redislab programs` the usual one, unless the environment names one. It returns the name of the
// program to act as: a renamed redis-cli is still redis-cli, while a server goes by its name, as the real one does.
func applyMark(program string) string {
	exe, _ := os.Executable() // without a path there is no mark
	mark, found := product.ReadMark(exe)
	if found && os.Getenv(version.Variable) == "" {
		_ = os.Setenv(version.Variable, mark.Speaks)
	}
	if !found || strings.HasSuffix(mark.Name, "-server") {
		return program
	}
	return mark.Name
}

// setVersionByName makes Valkey the usual version under the names valkey-server and valkey-sentinel, unless the environment names one.
func setVersionByName(program string) {
	if strings.HasPrefix(filepath.Base(program), "valkey-") && os.Getenv(version.Variable) == "" {
		_ = os.Setenv(version.Variable, version.Valkey80.String())
	}
}

// printStartError prints why the server does not start, as redis-server does.
func printStartError(err error) int {
	var fatal *config.FatalError
	if errors.As(err, &fatal) {
		fmt.Fprintln(os.Stderr, strings.TrimRight(fatal.Error(), "\n"))
		return 1
	}
	text := syserr.Reword(err)
	if door := (*transport.ListenError)(nil); errors.As(err, &door) && syserr.Is(door, syscall.EADDRINUSE) {
		text += ". Another program has this port: stop it, or choose another port"
	}
	fmt.Fprintf(os.Stderr, "# %s\n", text)
	return 1
}

func serve(set *config.Set, args []string, stdin []byte, setTitle func(string)) int {
	exe, _ := os.Executable()
	observe, err := newEventFileObserver(os.Getenv(eventsFileEnv))
	if err != nil {
		return printStartError(err)
	}
	signals := make(chan os.Signal, 4)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE)
	var running atomic.Pointer[node.Node]
	catchFaultSignals(&running)
	// A signal cancels a start that is still loading. Signals that arrive later are in signals as well.
	starting, started := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	n, err := node.Start(starting, node.Config{
		Args: args, Stdin: strings.NewReader(string(stdin)), OwnProcess: true, Executable: exe, SetTitle: setTitle,
		Daemon: os.Getenv(daemonEnv) != "", Observe: observe, Crashed: exitAfterPanic,
	})
	started()
	if errors.Is(err, context.Canceled) {
		return 0
	}
	if err != nil {
		return printStartError(err)
	}
	running.Store(n)
	defer serveLoadSocket(n, set)()
	redirectFatalErrorsToLog(n.Settings().String("logfile"))
	for {
		select {
		case <-n.Done():
			switch err := n.Err(); {
			case errors.Is(err, node.ErrSimulatedCrash):
				return simulatedCrashExitCode
			case errors.Is(err, node.ErrInsisted):
				return 1
			case err != nil:
				return printStartError(err)
			}
			return 0
		case s := <-signals:
			stop := n.Stop
			if s == syscall.SIGINT {
				stop = n.Interrupt
			}
			go func() { _ = stop(context.Background()) }() // the log has its error
		}
	}
}

// parseConfig reads the configuration once. It also returns what it has read from standard input.
func parseConfig(args []string) (*config.Set, []byte, error) {
	var stdin []byte
	for _, a := range args {
		if a == "-" {
			var err error
			if stdin, err = io.ReadAll(os.Stdin); err != nil {
				return nil, nil, fmt.Errorf("reading the configuration from standard input: %w", err)
			}
		}
	}
	usual, err := version.FromEnvironment(os.Getenv)
	if err != nil {
		return nil, nil, err
	}
	set, err := config.ParseFor(usual, args, strings.NewReader(string(stdin)), os.ReadFile)
	return set, stdin, err
}

const usage = `Usage: ./redislab-node [/path/to/redis.conf] [options] [-]
       ./redislab-node - (read config from stdin)
       ./redislab-node -v or --version
       ./redislab-node -h or --help

Examples:
       ./redislab-node (run the server with default conf)
       echo 'maxmemory 128mb' | ./redislab-node -
       ./redislab-node /etc/redis/6379.conf
       ./redislab-node --port 7777
       ./redislab-node --port 7777 --replicaof 127.0.0.1 8888
       ./redislab-node /etc/myredis.conf --loglevel verbose -
       ./redislab-node /etc/myredis.conf --loglevel verbose
       ./redislab-node --speaks 7.2 (limit it to a version: 7.0, 7.2, 7.4, 8.0, 8.8, valkey-8.0 or valkey-9.1; REDISLAB_SPEAKS does the same)

Sentinel mode:
       ./redislab-node /etc/sentinel.conf --sentinel

Cluster administration:
       ./redislab-node --cluster help (as redis-cli --cluster, but slots move with the keys of all databases)

In containers:
       REDISLAB_CONF_MAXMEMORY=128mb ./redislab-node (any directive; arguments win)
       REDISLAB_CONF='replicaof 10.0.0.1 6379' ./redislab-node redis.conf (writes the file if it does not exist)
       ./redislab-node --health --port 7777 (status 0 if the server with these arguments answers; in the images it needs none)
       ./redislab-node --ready [--replicas N] [--sentinels N] (the same, but only after the server has been ready for a failover)
       ./redislab-node --create-cluster REPLICAS HOST:PORT... (masters first; an existing cluster stays as it is; REDISLAB_CONF_REQUIREPASS has the password)
       ./redislab-node --keep-cluster REPLICAS HOST:PORT... (the same, and adds nodes again that come back at another address or empty)
       ./redislab-node --hand-over (before a cluster's master stops: its best replica takes over; arguments as for --health)
`

// printVersion prints the line of --version, for the version that the environment names, and returns the exit status.
func printVersion() int {
	v, err := version.FromEnvironment(os.Getenv)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	fmt.Printf("%s server v=%s sha=00000000:0 malloc=go bits=64 build=redislab-%s\n", v.Product(), v.Release(), product.Version())
	return 0
}
