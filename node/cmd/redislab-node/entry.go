package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"redislab/node/cli"
)

// inImage is the environment variable that the server's images set. There, the program is also the entrypoint that runs other commands.
const inImage = "REDISLAB_IN_IMAGE"

// entrypointName is the name under which the program behaves like the entrypoint of the official Redis image.
const entrypointName = "docker-entrypoint.sh"

// enter does what the program's name and its first argument ask for, unless that is a server. Then done is false.
func enter(program string, args []string) (status int, done bool) {
	name := strings.TrimSuffix(filepath.Base(program), ".exe")
	switch {
	case name == "redis-cli":
		return cli.Main(args, os.Stdin, os.Stdout, os.Stderr, os.Getenv), true
	case os.Getenv(inImage) == "" || os.Getenv(daemonMark) != "":
		return 0, false
	case name == entrypointName:
		return enterAsOfficial(args), true
	case name == "redislab-node" && len(args) > 0 && isProgram(args[0]):
		return become(args), true
	case len(args) > 0 && slices.Contains([]string{"-v", "--version", "-h", "--help", "--health", "--ready", "--hand-over", "--create-cluster", "--keep-cluster"}, args[0]):
		return 0, false
	}
	if err := prepareServer(program, args); err != nil {
		return fail(err), true
	}
	return 0, false
}

// enterAsOfficial runs a command as the official image does. Options or a configuration file stand for redis-server, and only that
// command gives up root: compose files rely on redis-sentinel and scripts writing to files that belong to root.
func enterAsOfficial(command []string) int {
	if len(command) == 0 || isServerArgument(command[0]) {
		command = append([]string{"redis-server"}, command...)
	}
	if command[0] == "redis-server" && os.Geteuid() == 0 {
		if err := leaveRoot("/data"); err != nil {
			fmt.Fprintf(os.Stderr, "# Cannot change to user %[1]d: %[2]v. Run the container with --user %[1]d:%[1]d, or leave it the capabilities SETUID and SETGID\n", imageUser, err)
			return 1
		}
	}
	return become(command)
}

func isServerArgument(word string) bool {
	return strings.HasPrefix(word, "-") || strings.HasSuffix(word, ".conf")
}

// isProgram reports whether a first argument names a program. A configuration file may have any name, and on a volume from Windows it
// is executable too.
func isProgram(word string) bool {
	path, err := exec.LookPath(word)
	if isServerArgument(word) || err != nil {
		return false
	}
	if info, err := os.Stat(word); err == nil && info.Mode().IsRegular() {
		path = word
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, 4))
	return bytes.HasPrefix(start, []byte("#!")) || string(start) == "\x7fELF" || strings.HasSuffix(word, ".sh")
}

// become replaces this process with a command. It returns an exit status only if that fails.
func become(command []string) int {
	path, err := exec.LookPath(command[0])
	if err == nil {
		err = syscall.Exec(path, command, os.Environ())
	}
	if errors.Is(err, syscall.ENOEXEC) { // a script without #!
		err = syscall.Exec("/bin/sh", append([]string{"sh", path}, command[1:]...), os.Environ())
	}
	if errors.Is(err, exec.ErrNotFound) {
		fmt.Fprintf(os.Stderr, "# %s: not found. This image has redis-server, redis-sentinel, redis-cli, and what ls /bin lists\n", command[0])
		return 127
	}
	fmt.Fprintf(os.Stderr, "# Cannot run %s: %v\n", command[0], err)
	return 126
}
