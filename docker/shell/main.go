//go:build linux

package shell

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"redislab/docker/shell/tools"
)

// shells returns the names of the shell.
func shells() []string { return []string{"sh", "ash", "bash"} }

// standalone returns the builtins that are programs too.
func standalone() []string { return []string{"[", "echo", "false", "printf", "pwd", "test", "true"} }

// Main runs the shell or utility that args[0] names, and returns its exit status. It may replace the process instead.
func Main(args []string) int {
	name, args := filepath.Base(args[0]), args[1:]
	switch {
	case slices.Contains(shells(), name):
		return run(name, args)
	case slices.Contains(standalone(), name):
		return run("bash", append([]string{"-c", `"$0" "$@"`, name}, args...))
	case slices.Contains(tools.Names(), name):
		return tools.Run(name, args, os.Stdin, os.Stdout, os.Stderr)
	case len(args) != 2 || args[0] != "--install":
		fmt.Fprintf(os.Stderr, "usage: %s --install FOLDER\n", name)
		return 2
	}
	if err := install(args[1]); err != nil {
		fmt.Fprintf(os.Stderr, "%s: %v\n", name, err)
		return 1
	}
	return 0
}

// install makes a link to this program for each of its names.
func install(folder string) error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	for _, name := range slices.Concat(shells(), standalone(), tools.Names()) {
		if err := os.Symlink(program, filepath.Join(folder, name)); err != nil {
			return err
		}
	}
	return nil
}
