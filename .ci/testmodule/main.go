// Command testmodule makes a folder in a user's module a test module with a copy of the lab. Users run it as
// make test-module. It changes no file outside that folder, and prints the versions that it has chosen.
//
//	go run ./.ci/testmodule -lab redislab DIR .ci/harness/export
//
// The words after DIR are the command that writes the copy. It gets the copy's folder as its last argument.
package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

const (
	goRedis   = "github.com/redis/go-redis/v9"
	labFolder = "third_party/redislab"
)

func main() {
	lab := flag.String("lab", "redislab", "the path of the lab's module")
	flag.Parse()
	if flag.NArg() < 2 {
		fmt.Fprintln(os.Stderr, "usage: testmodule [-lab PATH] DIR EXPORT-COMMAND...")
		os.Exit(2)
	}
	m := testModule{dir: filepath.Clean(flag.Arg(0)), lab: *lab, export: flag.Args()[1:]}
	if err := m.write(os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// testModule is a module that is about to be written.
type testModule struct {
	dir    string // absolute
	lab    string // the path of the lab's module
	export []string
}

// ownFiles are all that write adds to the folder.
var ownFiles = []string{"go.mod", "go.sum", "go.work", "go.work.sum", labFolder}

// write leaves the folder's files as they were if it fails.
func (m testModule) write(out io.Writer) error {
	for _, name := range ownFiles {
		if _, err := os.Lstat(m.path(name)); !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("%s exists already. Name a new folder, or to start again, delete these from it: %s",
				m.path(name), strings.Join(ownFiles, " "))
		}
	}
	if err := os.MkdirAll(m.dir, 0o777); err != nil {
		return err
	}
	s, err := findService(m.dir)
	if err == nil {
		err = m.writeFiles(s)
	}
	if err != nil {
		for _, name := range ownFiles {
			err = errors.Join(err, os.RemoveAll(m.path(name)))
		}
		_ = os.Remove(m.path(filepath.Dir(labFolder))) // unless the user has files there
		return err
	}
	return m.describe(out, s)
}

func (m testModule) path(name string) string { return filepath.Join(m.dir, name) }

func (m testModule) writeFiles(s service) error {
	if _, err := run(exec.Command(m.export[0], append(m.export[1:], m.path(labFolder))...)); err != nil {
		return err
	}
	lab, err := readManifest("mod", m.path(labFolder+"/go.mod"))
	if err != nil {
		return err
	}
	edit := []string{"mod", "edit", "-go", laterGo(lab.Go, s.goVersion), "-require", m.lab + "@v0.0.0"}
	for _, line := range append(s.replaces, m.lab+"=./"+labFolder) {
		edit = append(edit, "-replace", line)
	}
	client := []string{"get", goRedis + "@latest"}
	if s.client != "" { // Go raises it if the lab needs more
		client = []string{"mod", "edit", "-require", goRedis + "@" + s.client}
	}
	for _, step := range [][]string{{"mod", "init", s.testPath}, edit, client} {
		if _, err := m.goCommand(step...); err != nil {
			return err
		}
	}
	if err := m.completeManifest(); err != nil || s.workspace == "" {
		return err
	}
	// Joining the user's workspace could raise the versions with which their service is built.
	own, err := readManifest("mod", m.path("go.mod"))
	if err != nil {
		return err
	}
	return os.WriteFile(m.path("go.work"), []byte("go "+own.Go+"\n\nuse .\n"), 0o666)
}

// completeManifest runs go mod tidy beside a file that imports the lab, since the folder may have no test yet.
func (m testModule) completeManifest() error {
	scratch, err := os.MkdirTemp(m.dir, "imports")
	if err != nil {
		return err
	}
	source := fmt.Sprintf("package imports\n\nimport (\n\t_ %q\n\t_ %q\n)\n", goRedis, m.lab+"/lab/inproc")
	err = os.WriteFile(filepath.Join(scratch, "imports.go"), []byte(source), 0o666)
	if err == nil {
		_, err = m.goCommand("mod", "tidy")
	}
	return errors.Join(err, os.RemoveAll(scratch))
}

func (m testModule) describe(out io.Writer, s service) error {
	own, err := readManifest("mod", m.path("go.mod"))
	if err != nil {
		return err
	}
	client, why := own.required(goRedis), "as in your module"
	if s.client == "" {
		why = "the latest, since your module has none"
	} else if client != s.client {
		why = "although your module has " + s.client + ", because the tests need a later one"
	}
	text := fmt.Sprintf("Wrote the test module %s in %s:\n  Go %s or later\n  go-redis %s, %s\n",
		s.testPath, m.dir, own.Go, client, why)
	if s.workspace != "" {
		text += "  a go.work of its own, so that " + s.workspace + " stays as it is\n"
	}
	_, err = io.WriteString(out, text)
	return err
}

func (m testModule) goCommand(args ...string) ([]byte, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Env = m.dir, append(os.Environ(), "GOWORK=off")
	return run(cmd)
}

// run returns a command's output, or an error with its messages.
func run(cmd *exec.Cmd) ([]byte, error) {
	var messages bytes.Buffer
	cmd.Stderr = &messages
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", strings.Join(cmd.Args, " "), err, bytes.TrimSpace(messages.Bytes()))
	}
	return out, nil
}
