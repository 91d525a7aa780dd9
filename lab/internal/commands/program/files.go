package program

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/base/syserr"
	"redislab/node/client/check"
)

// ConfigName returns the path of a node's configuration file from the lab's folder.
func ConfigName(n Node) string { return n.ID() + "/" + filepath.Base(n.ConfigFile()) }

var portInNamePattern = regexp.MustCompile(`^(?:redis|sentinel|redis-sentinel)-(\d+)\.conf$`)

// locate returns a file's path from the lab's folder, and the node that has it. A relative name that starts with no node is in the folder
// of the terminal's node. As in many tutorials, redis-PORT.conf in any folder is the configuration of the node with that port.
func (p *process) locate(name string) (string, Node, error) {
	if found := portInNamePattern.FindStringSubmatch(filepath.Base(name)); found != nil {
		if n := lists.First(p.shell.host.Nodes(), func(n Node) bool { return strconv.Itoa(n.Port()) == found[1] }); n != nil {
			return ConfigName(n), n, nil
		}
		if n := p.shell.node(view.TutorialNode(found[1])); n != nil {
			return "", nil, say.Errorf("no node has port %s in this lab. %s has port %d, and its file is %s", "这个实验环境中没有节点使用端口 %s。%s 的端口是 %d，配置文件是 %s",
				found[1], n.ID(), n.Port(), ConfigName(n))
		}
	}
	given := strings.TrimPrefix(name, p.shell.dir+string(filepath.Separator))
	for _, path := range []string{filepath.Clean(given), filepath.Join(p.terminal.Home.ID(), given)} {
		path = filepath.ToSlash(path)
		if id, _, _ := strings.Cut(path, "/"); !filepath.IsAbs(given) && filepath.IsLocal(path) && p.shell.node(id) != nil {
			return path, p.shell.node(id), nil
		}
	}
	return "", nil, say.Errorf("%s is not in this lab. Name a node's file, such as %s", "%s 不在这个实验环境中。请指定节点的文件，例如 %s",
		name, ConfigName(p.terminal.Home))
}

// configOwner returns the node whose configuration file is named.
func (p *process) configOwner(name string) (Node, error) {
	path, n, err := p.locate(name)
	if err == nil && path != ConfigName(n) {
		err = say.Errorf("%q is not a node's configuration file. Name one, such as %s", "%q 不是节点的配置文件。请指定一个，例如 %s", name, ConfigName(n))
	}
	return n, err
}

// withFile opens a file of the lab for use. It follows no link that leads outside.
func (p *process) withFile(name string, use func(*os.File) error) error {
	path, _, err := p.locate(name)
	if err != nil {
		return err
	}
	p.shell.host.SyncFiles()
	f, err := os.OpenInRoot(p.shell.dir, path)
	if err == nil {
		defer f.Close()
		err = use(f)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, syserr.Plain(err))
	}
	return nil
}

func (p *process) readFile(name string) (data []byte, err error) {
	err = p.withFile(name, func(f *os.File) (err error) {
		if data, err = io.ReadAll(io.LimitReader(f, maxOutput+1)); len(data) > maxOutput {
			return syscall.EFBIG
		}
		return err
	})
	return data, err
}

func (p *process) cat(ctx context.Context) (int, error) {
	if p.Redirect != "" {
		n, err := p.configOwner(p.File)
		if err != nil {
			return 1, err
		}
		return 0, p.shell.host.EditConfig(n.ID(), p.Redirect, p.Input)
	}
	if len(p.Args) == 0 {
		return 1, say.Errorf("name a file, such as %s", "请指定文件，例如 %s", ConfigName(p.terminal.Home))
	}
	for _, name := range p.Args {
		if err := p.withFile(name, func(f *os.File) error { _, err := io.Copy(p.stdout, f); return cmp.Or(err, ctx.Err()) }); err != nil {
			return 1, err
		}
	}
	return 0, nil
}

// ls lists a folder, or the folders of the nodes.
func (p *process) ls(context.Context) (_ int, err error) {
	names := lists.Map(p.shell.host.Nodes(), Node.ID)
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
func (p *process) listFolder(name string) (names []string, err error) {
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
func (p *process) checkFile(context.Context) (int, error) {
	args := slices.Clone(p.Args)
	if last := len(args) - 1; last >= 0 {
		path, _, err := p.locate(args[last])
		if err != nil {
			return 1, err
		}
		if last > 0 {
			p.record(append(args[:last:last], path)...)
		}
		p.shell.host.SyncFiles()
		args[last] = filepath.Join(p.shell.dir, path)
	}
	defer p.shell.host.SyncFiles()
	out := relativePathWriter{p.stdout, p.shell.dir + string(filepath.Separator)}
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
