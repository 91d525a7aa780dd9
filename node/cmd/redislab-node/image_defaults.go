package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"redislab/node"
	"redislab/node/base/files"
	"redislab/node/engine/config"
)

const protectedModeEnv = directiveEnvPrefix + "PROTECTED_MODE"

// applyImageDefaults turns protected mode off for a server in an image, since its clients never come from loopback. It also warns if the server
// cannot save.
//
// As in the official image, a configuration file can turn protected mode on again. Under the name redislab-node, only the environment and
// arguments can: that image has always overruled the file.
func applyImageDefaults(program string, args []string) error {
	if args = node.SentinelArgs(args); isSentinel(program) {
		args = append(slices.Clone(args), "--sentinel")
	}
	if err := writeInitialConf(args, os.Getenv(initialConfEnv)); err != nil {
		return err
	}
	stdin, err := peekStdin(args)
	if err != nil {
		return err
	}
	set, err := parseUnprotected(args, stdin)
	if err != nil {
		return nil // the server reports it, with the right line number
	}
	if warning := unwritableDirWarning(set); warning != "" {
		fmt.Fprintln(os.Stderr, warning)
	}
	if _, given := os.LookupEnv(protectedModeEnv); given || set.Bool("protected-mode") && filepath.Base(program) != "redislab-node" {
		return nil
	}
	return os.Setenv(protectedModeEnv, "no")
}

// peekStdin returns the configuration on standard input, if args ask for it, and leaves it there for the server.
func peekStdin(args []string) ([]byte, error) {
	if !slices.Contains(args, "-") {
		return nil, nil
	}
	text, err := io.ReadAll(os.Stdin)
	if err != nil {
		return nil, fmt.Errorf("reading the configuration from standard input: %w", err)
	}
	again, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	go func() {
		defer w.Close()
		_, _ = w.Write(text) // this process holds the other end
	}()
	os.Stdin = again
	return text, nil
}

// parseUnprotected reads the configuration as if protected mode were off by default.
func parseUnprotected(args []string, stdin []byte) (*config.Set, error) {
	args, err := withEnvironment(args, os.Environ())
	if err != nil {
		return nil, err
	}
	first := []byte("protected-mode no\n")
	if len(args) == 0 || strings.HasPrefix(args[0], "-") { // no file: standard input is read first
		stdin, first = append(first, stdin...), nil
		if !slices.Contains(args, "-") {
			args = append([]string{"-"}, args...)
		}
	}
	return config.Parse(args, bytes.NewReader(stdin), func(path string) ([]byte, error) {
		text, err := os.ReadFile(path)
		text, first = append(first, text...), nil
		return text, err
	})
}

// unwritableDirWarning returns a warning with the cure if the server needs its folder and cannot write to it, and "" otherwise.
func unwritableDirWarning(set *config.Set) string {
	_, _, replica := set.ReplicaOf()
	if set.Sentinel() || len(set.SavePoints()) == 0 && !set.Bool("appendonly") && !set.Bool("cluster-enabled") && !replica {
		return ""
	}
	dir := set.String("dir")
	err := checkWritable(dir)
	if logDir := filepath.Join(dir, set.String("appenddirname")); err == nil && set.Bool("appendonly") {
		dir, err = logDir, checkWritable(logDir)
	}
	if snapshot := filepath.Join(set.String("dir"), set.String("dbfilename")); (err == nil || os.IsNotExist(err)) && !canReplaceFile(snapshot) {
		dir, err = snapshot, &os.PathError{Err: syscall.EPERM}
	}
	var cure string
	switch {
	case errors.Is(err, syscall.EROFS):
		cure = "Mount a volume there, without :ro"
	case errors.Is(err, os.ErrPermission):
		cure = fmt.Sprintf("Run chown -R %d:%d on the folder or volume. Started without a user, the image redislab-redis "+
			"gives the folder to user 999 by itself, if it holds only files of Redis", os.Geteuid(), os.Getegid())
	default:
		return ""
	}
	return fmt.Sprintf("# WARNING: user %d cannot write to %s (%v), so nothing is saved and the data is lost when the container stops. %s.", os.Geteuid(), dir, errors.Unwrap(err), cure)
}

// checkWritable returns the error of creating a file in a folder.
func checkWritable(dir string) error {
	probe, err := os.CreateTemp(dir, ".writable-")
	if err == nil {
		_ = errors.Join(probe.Close(), files.Remove(probe.Name())) // an empty file does no harm
	}
	return err
}
