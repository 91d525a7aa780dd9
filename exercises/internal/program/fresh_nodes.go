package program

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/node/config/confline"
	"redislab/node/files"
)

// Unstarted returns an Exercise.Begin that leaves nodes as if they had never run: stopped, and without the files that Redis wrote.
// Their configuration lacks the directive that the learner is to write, unless that is "". It makes them daemons, or a
// real shell would wait at the first start. The lab keeps its own servers in the foreground all the same.
func Unstarted(directive string, nodes ...string) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		for _, id := range slices.Backward(nodes) { // a master that stops waits for its replicas
			n := r.Lab.MustNode(id)
			lines := slices.DeleteFunc(strings.SplitAfter(n.SavedConfig(), "\n"), func(l string) bool {
				line := confline.Parse(l)
				isAddress := strings.HasPrefix(line.Name(), "sentinel announce-") // or its peers would bypass the lab's network
				return line.HasPrefix(directive) && !isAddress || line.Name() == "daemonize" || line.Name() == "pidfile"
			})
			pidFile := strings.TrimSuffix(filepath.Base(n.ConfigFile()), ".conf") + ".pid" // relative to dir
			lines = append(lines, "daemonize yes\n", "pidfile "+pidFile+"\n")
			err := errors.Join(n.Stop(ctx), n.SaveConfig(strings.Join(lines, "")))
			for _, name := range []string{filepath.Base(n.LogFile()), "dump.rdb", "appendonlydir", "nodes.conf"} {
				err = errors.Join(err, files.RemoveAll(filepath.Join(n.Dir(), name)))
			}
			if err != nil {
				return err
			}
		}
		return nil
	}
}
