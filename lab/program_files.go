package lab

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"redislab/lab/internal/cmdline"
	"redislab/lab/internal/topology"
	"redislab/lab/say"
	"redislab/node/check"
	"redislab/node/files"
	"redislab/node/syserr"
)

const maxConfigBytes = 256 << 10

// SaveConfig atomically replaces the node's configuration file, and adds that to [Lab.Scenario]. The node reads and checks the text at its
// next start.
func (n *Node) SaveConfig(text string) error { return n.editConfig(">", text) }

// editConfig writes text to the configuration file as a shell's ">" or ">>" does.
func (n *Node) editConfig(redirect, text string) error {
	path, old := n.ConfigFile(), []byte(nil)
	if redirect == ">>" {
		old, _ = os.ReadFile(path) // a missing file is created
	}
	if len(old)+len(text) > maxConfigBytes {
		return say.Errorf("a configuration can have at most %d KB: shorten it", "配置最多 %d KB：请缩短", maxConfigBytes>>10)
	}
	tmp, err := os.CreateTemp(n.dir, "edited-*")
	if err == nil {
		defer files.Remove(tmp.Name())
		_, err = tmp.Write(append(old, text...))
		if err = errors.Join(err, tmp.Chmod(0o644), tmp.Close()); err == nil {
			err = files.Rename(tmp.Name(), path)
		}
	}
	if err != nil {
		return say.Errorf("node %s: writing its configuration file: %w", "%s：写配置文件：%w", n.spec.ID, err)
	}
	saved := string(old) + text
	n.savedConfig.Store(&saved)
	n.lab.syncNodeFiles()
	text = n.lab.withPlaceholders(strings.NewReplacer(topology.QuoteValue(n.dir), ".", n.dir, ".").Replace(text))
	n.lab.Record("", cmdline.Call{Input: text, Redirect: redirect, File: n.configName()}.String())
	return nil
}

// configName returns the path of the configuration file from the lab's folder.
func (n *Node) configName() string { return n.ID() + "/" + filepath.Base(n.ConfigFile()) }

// locate returns a file's path from the lab's folder, and the node that has it. A relative name that starts with no node is in the folder
// of the terminal's node. As in many tutorials, redis-PORT.conf in any folder is the configuration of the node with that port.
func (p *programRun) locate(name string) (string, *Node, error) {
	for _, n := range p.lab.Nodes() {
		if base := filepath.Base(name); base == fmt.Sprintf("redis-%d.conf", n.Port()) || base == fmt.Sprintf("sentinel-%d.conf", n.Port()) {
			return n.configName(), n, nil
		}
	}
	given := strings.TrimPrefix(name, p.lab.dir+string(filepath.Separator))
	for _, path := range []string{filepath.Clean(given), filepath.Join(p.home.ID(), given)} {
		path = filepath.ToSlash(path)
		if id, _, _ := strings.Cut(path, "/"); !filepath.IsAbs(given) && filepath.IsLocal(path) && p.lab.Node(id) != nil {
			return path, p.lab.Node(id), nil
		}
	}
	return "", nil, say.Errorf("%s is not in this lab. Name a node's file, such as %s", "%s 不在这个实验环境中。请指定节点的文件，例如 %s",
		name, p.home.configName())
}

// configOwner returns the node whose configuration file is named.
func (p *programRun) configOwner(name string) (*Node, error) {
	path, n, err := p.locate(name)
	if err == nil && path != n.configName() {
		err = say.Errorf("%q is not a node's configuration file. Name one, such as %s", "%q 不是节点的配置文件。请指定一个，例如 %s", name, n.configName())
	}
	return n, err
}

// withFile opens a file of the lab for use. It follows no link that leads outside.
func (p *programRun) withFile(name string, use func(*os.File) error) error {
	path, _, err := p.locate(name)
	if err != nil {
		return err
	}
	f, err := os.OpenInRoot(p.lab.Dir(), path)
	if err == nil {
		defer f.Close()
		err = use(f)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, syserr.Plain(err))
	}
	return nil
}

func (p *programRun) readFile(name string) (data []byte, err error) {
	err = p.withFile(name, func(f *os.File) (err error) {
		if data, err = io.ReadAll(io.LimitReader(f, maxProgramOutput+1)); len(data) > maxProgramOutput {
			return syscall.EFBIG
		}
		return err
	})
	return data, err
}

func (p *programRun) cat(ctx context.Context) (int, error) {
	if p.Redirect != "" {
		n, err := p.configOwner(p.File)
		if err != nil {
			return 1, err
		}
		return 0, n.editConfig(p.Redirect, p.Input)
	}
	if len(p.Args) == 0 {
		return 1, say.Errorf("name a file, such as %s", "请指定文件，例如 %s", p.home.configName())
	}
	for _, name := range p.Args {
		if err := p.withFile(name, func(f *os.File) error { _, err := io.Copy(p.stdout, f); return cmp.Or(err, ctx.Err()) }); err != nil {
			return 1, err
		}
	}
	return 0, nil
}

// ls lists a folder, or the folders of the nodes.
func (p *programRun) ls(context.Context) (_ int, err error) {
	names := p.lab.nodeIDs()
	if len(p.Args) > 1 || strings.HasPrefix(cmp.Or(p.Args...), "-") {
		return 1, say.Errorf("ls takes one folder and no options here", "这里的 ls 只接受一个文件夹，不支持选项")
	}
	if len(p.Args) == 1 {
		names, err = p.listFolder(p.Args[0])
	}
	for _, name := range names {
		fmt.Fprintln(p.stdout, name)
	}
	return 0, err
}

// listFolder returns the sorted names in a folder. Those of folders end with a slash.
func (p *programRun) listFolder(name string) (names []string, err error) {
	err = p.withFile(name, func(f *os.File) error {
		entries, err := f.ReadDir(0)
		for _, e := range entries {
			names = append(names, e.Name()+map[bool]string{true: "/"}[e.IsDir()])
		}
		return err
	})
	slices.Sort(names)
	return names, err
}

// checkFile runs redis-check-aof or redis-check-rdb. Both open only their last argument, and the files beside it that a manifest names.
func (p *programRun) checkFile(context.Context) (int, error) {
	args := slices.Clone(p.Args)
	if last := len(args) - 1; last >= 0 {
		path, _, err := p.locate(args[last])
		if err != nil {
			return 1, err
		}
		if last > 0 {
			p.record(append(args[:last:last], path)...)
		}
		args[last] = filepath.Join(p.lab.Dir(), path)
	}
	defer p.lab.syncNodeFiles()
	out := relativePathWriter{p.stdout, p.lab.dir + string(filepath.Separator)}
	if p.Program == "redis-check-rdb" {
		return check.RDB(args, out, p.stderr, os.Getenv), nil
	}
	return check.AOF(args, p.stdin, out), nil
}

// relativePathWriter leaves a folder out of the paths in each write.
type relativePathWriter struct {
	out io.Writer
	dir string
}

func (w relativePathWriter) Write(p []byte) (int, error) {
	_, err := io.WriteString(w.out, strings.ReplaceAll(string(p), w.dir, ""))
	return len(p), err
}
