package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"

	"redislab/node/client/check"
	"redislab/node/client/cli"
)

// inImageEnv is the environment variable that the server's images set. There, the program is also the entrypoint that runs other commands.
const inImageEnv = "REDISLAB_IN_IMAGE"

const elfMagic = "\x7fELF"

// runTool does what the program's name and its first argument ask for, unless that is a server. Then done is false.
func runTool(program string, args []string) (status int, done bool) {
	name := strings.Replace(strings.TrimSuffix(filepath.Base(program), ".exe"), "valkey-", "redis-", 1)
	switch {
	case name == "redis-cli", name == "redislab-node" && len(args) > 0 && args[0] == "--cluster":
		return cli.Main(args, os.Stdin, os.Stdout, os.Stderr, os.Getenv), true
	case name == "redis-check-aof":
		return check.AOF(args, os.Stdin, os.Stdout), true
	case name == "redis-check-rdb":
		return check.RDB(args, os.Stdout, os.Stderr, os.Getenv), true
	case os.Getenv(inImageEnv) == "" || os.Getenv(daemonEnv) != "":
		return 0, false
	case len(args) > 1 && args[0] == "--run": // for docker-entrypoint.sh
		return runCommand(args[1:]), true
	case name == "redislab-node" && len(args) > 0 && isProgram(args[0]):
		return runCommand(args), true
	case len(args) > 0 && slices.Contains([]string{"-v", "--version", "-h", "--help", "--health", "--ready", "--hand-over", "--create-cluster", "--keep-cluster"}, args[0]):
		return 0, false
	}
	if err := applyImageDefaults(program, args); err != nil {
		return printStartError(err), true
	}
	return 0, false
}

// isProgram reports whether a first argument names a program. A configuration file may have any name, and on a volume from Windows it
// is executable too.
func isProgram(word string) bool {
	path, err := exec.LookPath(word)
	if strings.HasPrefix(word, "-") || strings.HasSuffix(word, ".conf") || err != nil {
		return false
	}
	if info, err := os.Stat(word); err == nil && info.Mode().IsRegular() {
		path = word
	}
	start := readFilePrefix(path, 4)
	return bytes.HasPrefix(start, []byte("#!")) || string(start) == elfMagic || strings.HasSuffix(word, ".sh")
}

// readFilePrefix returns the first n bytes of a file, or nil if it cannot be read.
func readFilePrefix(path string, n int64) []byte {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, n))
	return text
}

// runCommand replaces this process with a command, or supervises the command if it needs that. It returns the exit status.
func runCommand(command []string) int {
	run := func(path string, argv []string) (int, error) { return 0, syscall.Exec(path, argv, os.Environ()) }
	status := 0
	path, err := exec.LookPath(command[0])
	if err == nil {
		if os.Getpid() == 1 && needsInit(path, command[1:]) {
			run = runAsInit
		}
		status, err = run(path, command)
	}
	if errors.Is(err, syscall.ENOEXEC) { // a script without #!
		status, err = run("/bin/sh", append([]string{"sh", path}, command[1:]...))
	}
	switch {
	case err == nil:
		return status
	case errors.Is(err, exec.ErrNotFound):
		fmt.Fprintf(os.Stderr, "# %s: not found. This image has the programs in /usr/local/bin and /usr/bin\n", command[0])
		return 127
	}
	fmt.Fprintf(os.Stderr, "# Cannot run %s: %v\n", command[0], err)
	return 126
}

// needsInit reports whether a program with these arguments is a shell script that stays in front of the server, because it has no exec.
// As process 1, such a shell would ignore docker stop, and the server would be killed without saving.
func needsInit(path string, args []string) bool {
	if !slices.Contains([]string{"sh", "ash", "dash", "bash"}, filepath.Base(path)) {
		args = []string{path}
	}
	i := slices.IndexFunc(args, func(arg string) bool { return !strings.HasPrefix(arg, "-") })
	if i < 0 {
		return false // an interactive shell
	}
	script := []byte(args[i])
	if info, err := os.Stat(args[i]); err == nil && info.Mode().IsRegular() {
		script = readFilePrefix(args[i], 1<<16)
	}
	return !bytes.HasPrefix(script, []byte(elfMagic)) && !regexp.MustCompile(`(?m)(^|[;&|{]|\b(then|else|do))\s*exec +[^\s<>\d]`).Match(script)
}
