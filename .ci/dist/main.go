// Command dist makes the archives of a release: go run ./.ci/dist -ldflags FLAGS DIR
//
// For each system it writes an archive with the programs, manual pages, completions and licences, and a Debian package for Linux. SHA256SUMS has
// their checksums. The same commit and Go version always make the same bytes.
package main

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// target is a system that programs are built for.
type target struct{ os, arch string }

func (t target) String() string { return t.os + "-" + t.arch }

func targets() (all []target) {
	for _, system := range []string{"linux", "darwin", "windows"} {
		for _, arch := range []string{"amd64", "arm64"} {
			all = append(all, target{system, arch})
		}
	}
	return all
}

// release is what all archives have in common.
type release struct {
	version string
	ldflags string
	made    time.Time // of the commit; all files get it
	out     string
}

func main() {
	version := flag.String("version", "", "version in the names of the files")
	ldflags := flag.String("ldflags", "", "flags of the linker")
	only := flag.String("only", "", "make only this one, as in linux-amd64")
	licences := flag.Bool("licences", false, "write only the licences into the folder, for images")
	flag.Parse()
	if flag.NArg() != 1 || *version == "" && !*licences {
		fmt.Fprintln(os.Stderr, "usage: dist -version v0.3.0 [-ldflags FLAGS] [-only linux-amd64] DIR, or dist -licences DIR")
		os.Exit(2)
	}
	var err error
	if *licences {
		err = writeLicences(target{"linux", "amd64"}, flag.Arg(0))
	} else {
		err = run(release{version: *version, ldflags: *ldflags, out: flag.Arg(0)}, *only)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "dist:", err)
		os.Exit(1)
	}
}

// sourceTime returns the time of the commit. Without git's history, it returns that of go.mod, which git archive sets
// to the same.
func sourceTime() (time.Time, error) {
	if _, err := os.Stat(".git"); err != nil {
		info, err := os.Stat("go.mod")
		if err != nil {
			return time.Time{}, err
		}
		return info.ModTime().Truncate(time.Second).UTC(), nil
	}
	text, err := output("git", "log", "-1", "--format=%ct")
	if err != nil {
		return time.Time{}, err
	}
	seconds, err := strconv.ParseInt(text, 10, 64)
	return time.Unix(seconds, 0).UTC(), err
}

func run(r release, only string) (err error) {
	r.made, err = sourceTime()
	if err != nil {
		return err
	}
	if err := os.RemoveAll(r.out); err != nil {
		return err
	}
	work, err := os.MkdirTemp("", "dist-of-redislab-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	texts := filepath.Join(work, "texts")
	if _, err := output("go", "run", "./tui/internal/cli/manual", texts); err != nil {
		return err
	}
	if err := os.MkdirAll(r.out, 0o755); err != nil {
		return err
	}
	for _, t := range targets() {
		if only != "" && only != t.String() {
			continue
		}
		if err := r.make(t, texts, filepath.Join(work, t.String())); err != nil {
			return fmt.Errorf("%s: %w", t, err)
		}
	}
	return r.sum()
}

// make writes what there is for one system.
func (r release) make(t target, texts, folder string) error {
	if err := os.CopyFS(folder, os.DirFS(texts)); err != nil {
		return err
	}
	if err := r.build(t, folder, "tui/redislab", "node/cmd/redislab-node"); err != nil {
		return err
	}
	helpers := folder // containers run programs for Linux
	if t.os != "linux" {
		helpers = filepath.Join(folder, "linux")
	}
	inside := target{"linux", t.arch}
	if err := r.build(inside, helpers, "node/cmd/redislab-node", "docker/relay/redislab-relay"); err != nil {
		return err
	}
	if err := writeLicences(t, folder); err != nil {
		return err
	}
	name := filepath.Join(r.out, "redislab-"+r.version+"-"+t.String())
	if t.os == "windows" {
		return r.zip(folder, name+".zip")
	}
	if err := r.tar(folder, name+".tar.gz"); err != nil {
		return err
	}
	if t.os == "linux" {
		return r.deb(t, folder)
	}
	return nil
}

// build builds programs into a folder, each from its own.
func (r release) build(t target, folder string, programs ...string) error {
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	args := []string{"build", "-trimpath", "-buildvcs=false", "-ldflags", r.ldflags, "-o", folder + "/"}
	for _, p := range programs {
		args = append(args, "./"+p)
	}
	_, err := t.output("go", args...)
	return err
}

// output runs a program for this machine and returns what it prints.
func output(name string, args ...string) (string, error) { return target{}.output(name, args...) }

// output runs a program in the environment that makes Go compile for the target.
func (t target) output(name string, args ...string) (string, error) {
	cmd := exec.Command(name, args...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	if t.os != "" {
		cmd.Env = append(cmd.Env, "GOOS="+t.os, "GOARCH="+t.arch)
	}
	cmd.Stderr = os.Stderr
	text, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("%s %s: %w", name, strings.Join(args, " "), err)
	}
	return strings.TrimSpace(string(text)), err
}
