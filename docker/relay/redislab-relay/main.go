//go:build linux

// Command redislab-relay is the helper program that the lab puts into containers, next to the server:
//
//	redislab-relay serve :7                                       # carries connections between the lab and the containers
//	redislab-relay tunnel :7                                      # the same, also through standard input and output
//	redislab-relay exec node.log redis-sentinel /redis-server …   # becomes a server, under a name, that writes to a log
//	redislab-relay forward :6379 172.18.0.2:10212                 # gives a node its usual port
//	redislab-relay touch /tmp/lab/probe                           # shows the lab that containers can write into its folder
//	redislab-relay mirror 127.0.0.1:8 /tmp/lab                    # lets the lab copy files to and from a volume
//
// Under the name redis-cli, it runs the image's client with the port of its container's node.
//
// It is small and needs no other file, so that an image can be made of it and the server alone.
package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"redislab/docker/internal/mirror"
	"redislab/docker/relay"
)

func main() {
	command := run
	if filepath.Base(os.Args[0]) == "redis-cli" {
		command = execCLI
	}
	if err := command(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	switch {
	case len(args) == 2 && args[0] == "serve":
		return listenAndServe(args[1], relay.Serve)
	case len(args) == 2 && args[0] == "tunnel":
		return listenAndServe(args[1], serveTunnel)
	case len(args) >= 4 && args[0] == "exec":
		return execProgram(args[1], args[2], args[3], args[4:])
	case len(args) == 3 && args[0] == "forward":
		return listenAndServe(args[1], func(l net.Listener) error { return relay.Forward(l, args[2]) })
	case len(args) == 2 && args[0] == "touch":
		return os.WriteFile(args[1], nil, 0o644)
	case len(args) == 3 && args[0] == "mirror":
		return listenAndServe(args[1], func(l net.Listener) error { return mirror.Serve(l, args[2]) })
	}
	return errors.New("usage: redislab-relay serve ADDRESS | tunnel ADDRESS | exec LOG NAME PROGRAM [ARGUMENT…] | forward ADDRESS TO | touch FILE | mirror ADDRESS FOLDER")
}

func listenAndServe(addr string, serve func(net.Listener) error) error {
	l, err := net.Listen("tcp", addr)
	if err != nil {
		return err
	}
	fmt.Fprintln(os.Stderr, relay.Listening)
	return serve(l)
}

// serveTunnel serves until the relay is released or standard input ends.
func serveTunnel(l net.Listener) error {
	if logs, err := net.ListenUnix("unix", &net.UnixAddr{Name: logSocket}); err == nil { // the lab works without
		go showLogs(logs)
	}
	ended := make(chan error, 2)
	standard := struct {
		io.ReadCloser
		io.Writer
	}{os.Stdin, os.Stdout}
	go func() { ended <- relay.Serve(l) }()
	go func() { ended <- relay.ServeTunnel(standard, fmt.Sprint("127.0.0.1:", l.Addr().(*net.TCPAddr).Port)) }()
	return <-ended
}

// execProgram replaces this process by the first of the programs, separated by commas, that exists. What the program prints before it has read
// its configuration also goes to the log.
func execProgram(log, name, programs string, args []string) error {
	file, err := os.OpenFile(log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_ = handOverLog(logSocket, log, os.Stdout) // only docker logs depends on it
	for _, fd := range []int{1, 2} {
		if err := syscall.Dup3(int(file.Fd()), fd, 0); err != nil {
			return fmt.Errorf("writing to %s: %w", log, err)
		}
	}
	return execFirst(name, programs, args)
}

// execCLI puts the node's port first, so that the user's own -p wins.
func execCLI(args []string) error {
	args = append([]string{"-p", cmp.Or(os.Getenv(relay.PortVariable), "6379")}, args...)
	return execFirst("redis-cli", relay.RealCLIPath+",/redislab-node", args)
}

func execFirst(name, programs string, args []string) error {
	for program := range strings.SplitSeq(programs, ",") {
		if path, err := exec.LookPath(program); err == nil {
			if name == programs {
				name = program
			}
			return fmt.Errorf("starting %s: %w", path, syscall.Exec(path, append([]string{name}, args...), os.Environ()))
		}
	}
	return fmt.Errorf("the image has no %s on its PATH", strings.ReplaceAll(programs, ",", " or "))
}
