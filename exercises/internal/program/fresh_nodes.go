package program

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/base/files"
	"redislab/node/redis/confline"
)

// Unstarted returns an Exercise.Begin that leaves nodes as if they had never run: stopped, and without the files that Redis wrote.
// Their configuration lacks the directive that the learner is to write, unless that is "". It makes them daemons, or a
// real shell would wait at the first start. The lab keeps its own servers in the foreground all the same.
func Unstarted(directive string, nodes ...string) expect.Action {
	return unstart(nodes, func(n *lab.Node) (string, error) {
		lines := slices.DeleteFunc(strings.SplitAfter(n.Part().SavedConfig(), "\n"), func(l string) bool {
			line := confline.Parse(l)
			isLearners := line.HasPrefix(directive) && !isAddress(line)
			return isLearners || line.Name() == "daemonize" || line.Name() == "pidfile"
		})
		pidFile := strings.TrimSuffix(filepath.Base(n.ConfigFile()), ".conf") + ".pid" // relative to dir
		return strings.Join(lines, "") + daemonize + "pidfile " + pidFile + "\n", nil
	})
}

const daemonize = "daemonize yes\n"

// Bare is like Unstarted, for nodes in any state. It leaves only the port, the folder, the addresses and daemonize.
func Bare(nodes ...string) expect.Action {
	return unstart(nodes, func(n *lab.Node) (string, error) {
		text, err := os.ReadFile(n.ConfigFile())
		var kept strings.Builder
		for i, l := range slices.Collect(strings.Lines(string(text))) {
			line := confline.Parse(l)
			isTitle := i == 0 && strings.HasPrefix(l, "#")
			isVersion := line.Name() == lab.Speaks("").Name // it stands for the choice of a program
			if isTitle || isVersion || isAddress(line) || line.Name() == "dir" {
				kept.WriteString(l)
			}
		}
		return kept.String() + daemonize, err
	})
}

// isAddress reports whether a line says where a node is. Without it, the node's peers would bypass the lab's network.
func isAddress(line confline.Line) bool {
	name := line.Name()
	return name == "port" || strings.HasPrefix(name, "bind") || strings.Contains(name, "announce-")
}

// unstart stops nodes, gives them a new configuration, and removes the files that Redis wrote.
func unstart(nodes []string, config func(*lab.Node) (string, error)) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		for _, id := range slices.Backward(nodes) { // a master that stops waits for its replicas
			n := r.Lab.MustNode(id)
			if n.State() == view.StateUp || n.State() == view.StatePaused {
				if err := n.Stop(ctx); err != nil {
					return err
				}
			}
			text, err := config(n)
			if err != nil {
				return err
			}
			err = r.Lab.Parts().Commands.SaveConfig(n.Part(), text)
			for _, name := range []string{filepath.Base(n.Part().LogFile()), "dump.rdb", "appendonlydir", "nodes.conf"} {
				err = errors.Join(err, files.RemoveAll(filepath.Join(n.Dir(), name)))
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}
