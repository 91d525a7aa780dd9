// Command manual writes the man pages for redislab and completion scripts for four shells: go run ./tui/internal/cli/manual DIR
//
// This package is only wiring; make dist runs it, and the tests of package cli cover the commands.
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra/doc"

	"redislab/tui/internal/cli"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: manual DIR")
		os.Exit(2)
	}
	if err := write(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "manual:", err)
		os.Exit(1)
	}
}

func write(dir string) error {
	pages, shells := filepath.Join(dir, "man"), filepath.Join(dir, "completions")
	if err := errors.Join(os.MkdirAll(pages, 0o755), os.MkdirAll(shells, 0o755)); err != nil {
		return err
	}
	root := cli.Command()
	root.DisableAutoGenTag = true // it has the date
	return errors.Join(
		doc.GenManTree(root, &doc.GenManHeader{Title: "REDISLAB", Section: "1", Source: "Redis Lab", Manual: "Redis Lab", Date: new(time.Time)}, pages),
		root.GenBashCompletionFileV2(filepath.Join(shells, "redislab.bash"), true),
		root.GenZshCompletionFile(filepath.Join(shells, "_redislab")),
		root.GenFishCompletionFile(filepath.Join(shells, "redislab.fish"), true),
		root.GenPowerShellCompletionFileWithDesc(filepath.Join(shells, "redislab.ps1")),
	)
}
