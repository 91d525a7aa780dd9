//go:build linux

package shell

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"mvdan.cc/sh/v3/interp"
)

// builtins sees each command before it runs, and returns the command to run instead. It adds what the interpreter's builtins lack.
func (s *shell) builtins(ctx context.Context, args []string) ([]string, error) {
	h := interp.HandlerCtx(ctx)
	switch args[0] {
	case "eval", "source", ".", "command", "builtin": // positions in other text could be taken for those of the final commands
		if !slices.Contains(args, "-v") || args[0] != "command" {
			s.stays.Store(true)
		}
	case "trap":
		s.stays.Store(true)
		return s.trap(h, args), nil
	case "echo":
		return s.echo(args), nil
	case "umask":
		return umask(h, args[1:]), nil
	case "kill":
		if path, err := interp.LookPathDir(h.Dir, h.Env, "kill"); err == nil {
			return append([]string{path}, args[1:]...), nil
		}
	}
	return args, nil
}

// echo returns the command with its options one by one. Under the name sh, it interprets \n as Debian's sh does, and accepts -e as Alpine's does.
func (s *shell) echo(args []string) []string {
	command, words := []string{"echo"}, args[1:]
	if s.name == "sh" {
		command = append(command, "-e")
	}
	for ; len(words) > 0 && len(words[0]) > 1 && words[0][0] == '-' && strings.Trim(words[0][1:], "neE") == ""; words = words[1:] {
		for _, letter := range words[0][1:] {
			command = append(command, "-"+string(letter))
		}
	}
	return append(command, words...)
}

// trap returns the command without its signals, and warns about them. A script that traps SIGTERM to stop its server must still run.
func (s *shell) trap(h interp.HandlerContext, args []string) []string {
	if len(args) > 1 && args[1] == "--" {
		args = slices.Delete(slices.Clone(args), 1, 2)
	}
	if len(args) < 3 {
		return args
	}
	command := slices.Clone(args[:2])
	for _, condition := range args[2:] {
		switch condition {
		case "0", "EXIT":
			command = append(command, "EXIT")
		case "ERR":
			command = append(command, "ERR")
		default:
			fmt.Fprintf(h.Stderr, "%s: trap: %s is not trapped. On a signal, this shell stops all its commands and waits for them\n", s.name, condition)
		}
	}
	if len(command) == 2 {
		return []string{"true"}
	}
	return command
}

// umask prints or sets the mask, and returns a command with its exit status.
func umask(h interp.HandlerContext, args []string) []string {
	if len(args) == 0 {
		mask := syscall.Umask(0o077)
		syscall.Umask(mask)
		fmt.Fprintf(h.Stdout, "%04o\n", mask)
		return []string{"true"}
	}
	mask, err := strconv.ParseUint(args[0], 8, 9)
	if err != nil {
		fmt.Fprintf(h.Stderr, "umask: %s is not an octal mask\n", args[0])
		return []string{"false"}
	}
	syscall.Umask(int(mask))
	return []string{"true"}
}

// open opens the file of a redirection. As in Bash, /dev/tcp/HOST/PORT is a connection: scripts use it to wait for a server.
func open(ctx context.Context, path string, flag int, mode os.FileMode) (io.ReadWriteCloser, error) {
	address, ok := strings.CutPrefix(path, "/dev/tcp/")
	if !ok {
		return interp.DefaultOpenHandler()(ctx, path, flag, mode)
	}
	host, port, _ := strings.Cut(address, "/")
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(host, port))
	if err != nil {
		return nil, &os.PathError{Op: "open", Path: path, Err: err} // any other type would end the shell
	}
	defer conn.Close()
	return conn.(*net.TCPConn).File()
}
