package single

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/redis/version"
)

// separateFilesLesson: every node needs a log and an RDB file of its own.
func separateFilesLesson() kit.Exercise {
	return kit.Exercise{
		ID: "single/own-files", Chapter: chapterID, Items: []int{3},
		Since:    version.Redis70,
		After:    []string{"single/rdb-compression"},
		Needs:    []backend.Capability{backend.CanShareFiles},
		Topology: twoStandaloneTopology,
		Steps: []kit.Step{
			{
				Name: "apart",
				Commands: []kit.Cmd{
					kit.At("blue", "SET owner blue"),
					kit.At("blue", "SAVE"),
					kit.At("green", "SET owner green"),
					kit.At("green", "SAVE"),
				},
				Look: []kit.Cmd{kit.At("blue", "CONFIG GET dbfilename"), kit.At("green", "CONFIG GET dir")},
				Checks: []kit.Check{
					expect.Get("blue", "owner", "blue"), expect.Get("green", "owner", "green"),
					expectFilesDiffer().For(3),
					expectHasFile("blue", "dump-8001.rdb"),
					expectHasFile("green", "dump-8002.rdb"),
				},
			},
			{
				Name: "shared",
				Answer: expect.Shown(expect.If(expect.Get("blue", "owner", "green"), "green"),
					expect.If(expect.Get("blue", "owner", "blue"), "blue"), expect.If(expect.NoKey("blue", "owner"), "nothing")),
				Commands: []kit.Cmd{
					kit.At("green", `CONFIG SET dir "{dir:blue}" dbfilename dump-8001.rdb`),
					kit.At("green", "SAVE"),
					kit.AtLab("kill blue"),
					program.Server("blue"),
				},
				Checks: []kit.Check{expect.Get("blue", "owner", "green").For(3)},
			},
			{
				Name: "repair",
				Commands: []kit.Cmd{
					kit.At("green", `CONFIG SET dir "{dir:green}" dbfilename dump-8002.rdb`),
					kit.At("green", "SAVE"),
					kit.At("blue", "SET owner blue"),
					kit.At("blue", "SAVE"),
					kit.AtLab("kill blue"),
					program.Server("blue"),
				},
				Checks: []kit.Check{
					expect.Get("blue", "owner", "blue"),
					expect.Get("green", "owner", "green"),
					expectFilesDiffer(),
				},
			},
		},
	}
}

func twoStandaloneTopology() lab.Topology {
	own := func(file string) []backend.Directive {
		return []backend.Directive{{Name: "dbfilename", Value: file}, {Name: "enable-protected-configs", Value: "yes"}}
	}
	return lab.Topology{Name: "two-alone", Nodes: []backend.NodeSpec{
		{ID: "blue", Directives: own("dump-8001.rdb")},
		{ID: "green", Directives: own("dump-8002.rdb")},
	}}
}

// rdbAndLogPaths returns the paths of a node's RDB file and log.
func rdbAndLogPaths(ctx context.Context, r *kit.Run, node string) (rdb, log string, err error) {
	n, err := r.Node(node)
	if err != nil {
		return "", "", err
	}
	var v [3]string
	for i, name := range []string{"dir", "dbfilename", "logfile"} {
		if v[i], err = expect.ConfigValue(ctx, r, node, name); err != nil {
			return "", "", err
		}
	}
	if log = v[2]; !filepath.IsAbs(log) {
		log = filepath.Join(n.Dir(), log)
	}
	return filepath.Join(v[0], v[1]), log, nil
}

func expectFilesDiffer() kit.Check {
	return expect.That("blue and green write to different log and RDB files", "blue 和 green 的日志文件与 RDB 文件都不相同",
		func(ctx context.Context, r *kit.Run) (string, error) {
			rdbB, logB, err := rdbAndLogPaths(ctx, r, "blue")
			if err != nil {
				return "", err
			}
			rdbG, logG, err := rdbAndLogPaths(ctx, r, "green")
			if err == nil && (rdbB == rdbG || logB == logG) {
				err = r.Errorf("the two nodes share a file", "两个节点共用了一个文件")
			}
			return fmt.Sprintf("blue %s, green %s", rdbB, rdbG), err
		})
}

func expectHasFile(node, name string) kit.Check {
	return expect.That(fmt.Sprintf("%s has its snapshot %s", node, name), fmt.Sprintf("%s 有自己的快照 %s", node, name),
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(node)
			if err != nil {
				return "", err
			}
			path := filepath.Join(n.Dir(), name)
			if _, err := os.Stat(path); err != nil {
				return "", r.Errorf("there is no file %s", "没有文件 %s", path)
			}
			return path, nil
		}).For(3)
}
