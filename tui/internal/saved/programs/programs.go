// Package programs puts copies of redislab-node into a folder under the names of Redis's programs:
//
//	err := programs.Write(ctx, "/home/me/redis", "/usr/bin/redislab-node", version.Redis72)
//
// Each copy ends with a [product.Mark]. Links or scripts would stop working when somebody copies them and deletes the original.
package programs

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/node/base/files"
	"redislab/node/base/product"
	"redislab/node/redis/version"
)

// Names returns the programs that a version has. Valkey installs Redis's names as well as its own.
func Names(v version.Version) []string {
	names := []string{"redis-server", "redis-cli", "redis-sentinel", "redis-check-aof", "redis-check-rdb"}
	if v.IsValkey() {
		names = append(names, "valkey-server", "valkey-cli", "valkey-sentinel", "valkey-check-aof", "valkey-check-rdb")
	}
	return names
}

// Write creates dir if necessary and copies the program node there, once for each of [Names]. It replaces its own earlier copies, even
// running ones, and removes those that v doesn't have. If any other file has one of the names, Write changes nothing.
// It also adds a sample redis.conf and sentinel.conf, unless they exist.
func Write(ctx context.Context, dir, node string, v version.Version) error {
	names := Names(v)
	if err := checkFree(dir, names); err != nil {
		return err
	}
	code, err := os.ReadFile(node)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	staging, err := os.MkdirTemp(dir, ".redislab-programs-") // so that a full disk leaves the earlier programs as they were
	if err != nil {
		return err
	}
	defer files.RemoveAll(staging)
	for _, name := range names {
		mark := product.Mark{Name: name, Speaks: v.String()}
		if err := os.WriteFile(pathOf(staging, name), append(code, mark.String()...), 0o755); err != nil {
			return err
		}
	}
	if err := checkRuns(ctx, staging, v); err != nil {
		return say.Errorf("a copy of %s doesn't work in %s: %w", "%s 的副本在 %s 中无法正常运行：%w", node, dir, err)
	}
	for _, name := range Names(version.Valkey80) { // all names
		path, isWanted := pathOf(dir, name), slices.Contains(names, name)
		if isOurs(path) && (!isWanted || files.Strict()) { // Windows can move a running program, but can't replace or remove it
			err = os.Rename(path, pathOf(staging, "old-"+name))
		}
		if err == nil && isWanted {
			err = files.Rename(pathOf(staging, name), path)
		}
		if err != nil {
			return err
		}
	}
	return writeSamples(dir)
}

func pathOf(dir, name string) string {
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return filepath.Join(dir, name)
}

// isOurs reports whether Write made the file. A symbolic link is somebody else's, wherever it leads.
func isOurs(path string) bool {
	info, err := os.Lstat(path)
	_, marked := product.ReadMark(path)
	return err == nil && info.Mode().IsRegular() && marked
}

// checkFree returns an error that lists other people's files among the names.
func checkFree(dir string, names []string) error {
	if info, err := os.Stat(dir); err == nil && !info.IsDir() {
		return say.Errorf("%s is not a folder: name a new or empty folder", "%s 不是目录：请指定一个新目录或空目录", dir)
	}
	var taken []string
	for _, name := range names {
		path := pathOf(dir, name)
		switch _, err := os.Lstat(path); {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			return err
		case !isOurs(path):
			taken = append(taken, filepath.Base(path))
		}
	}
	if len(taken) == 0 {
		return nil
	}
	return say.Errorf("%s already has %s, which this command didn't write.\nNothing was changed. Name another folder, or move what is in the way.",
		"%s 中已有 %s，但不是本命令写入的。\n没有做任何改动。请换一个目录，或先把同名文件移走。", dir, strings.Join(taken, ", "))
}

// checkRuns starts the new server once. That finds a folder that forbids programs, and a redislab-node that is too old to read its mark.
func checkRuns(ctx context.Context, dir string, v version.Version) error {
	cmd := exec.CommandContext(ctx, pathOf(dir, "redis-server"), "--version")
	cmd.Env = append(os.Environ(), version.Variable+"=")
	out, err := cmd.Output()
	if err != nil {
		return say.Errorf("%w; try another folder", "%w；请换一个目录试试", err)
	}
	if got, _ := version.Of(string(out)); got != v.Like() {
		return say.Errorf("it reports %q, not %s; install redislab and redislab-node from the same release",
			"它报告的是 %q，而不是 %s；请安装同一版本的 redislab 和 redislab-node", bytes.TrimSpace(out), v.Like().Title())
	}
	return nil
}
