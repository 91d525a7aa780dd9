package incidents

import (
	"context"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// syncLoop: the writes during a full sync overflow the replica's output buffer. The sizes are small, so that an attempt takes seconds.
func syncLoop() kit.Exercise {
	const master, replica, limit = "node-1", "node-2", "client-output-buffer-limit"
	const timeout = 30 * time.Second
	return kit.Exercise{
		ID: "incidents/sync-loop", Chapter: "incidents", Challenge: true, Needs: []backend.Capability{backend.CanDataSet},
		Topology: func() lab.Topology {
			return lab.OneToOne().With(lab.Set("dataset", "200mb"), lab.Set("bandwidth", "40mb"), lab.Set(limit, "replica 2mb 0 0"))
		},
		Steps: []kit.Step{{
			Name: "cure",
			Do: expect.Sequence(
				// Few large writes keep up their rate even on a busy machine.
				kit.Lines(kit.AtLab("load writes 2 500kb"),
					kit.AtLab("kill "+replica), kit.AtLab("wipe "+replica), kit.AtLab("restart "+replica)),
				expect.Await(expect.Logged(master, "overcoming of output buffer limits").In(timeout)),
			),
			Look:     []kit.Cmd{kit.At(replica, "INFO replication"), kit.At(master, "INFO stats"), kit.At(master, "CLIENT LIST TYPE replica")},
			Commands: []kit.Cmd{kit.At(master, "CONFIG SET "+limit+` "replica 64mb 0 0"`)},
			Checks:   []kit.Check{expect.LinkUp(replica).In(timeout), expectStillWriting(), expectReplicaBufferLimited(master)},
			Pitfalls: []kit.Pitfall{
				{Name: "longer-timeout", Commands: []kit.Cmd{kit.At(master, "CONFIG SET repl-timeout 600"), kit.At(replica, "CONFIG SET repl-timeout 600")}},
				{Name: "no-limit", Commands: []kit.Cmd{kit.At(master, "CONFIG SET "+limit+` "replica 0 0 0"`)}},
			},
		}},
	}
}

func expectStillWriting() kit.Check {
	return expect.That("the program still writes", "程序仍在写入", func(_ context.Context, r *kit.Run) (string, error) {
		rate := 0
		for _, load := range r.Lab.Parts().Clients.Loads() {
			if load.Kind == view.LoadWrites {
				rate = load.PerSecond
			}
		}
		return r.Say("%d writes a second", "每秒写入 %d 次", rate), expect.ErrorIf(r, rate == 0,
			"start it again: @lab load writes 2 500kb", "请重新启动：@lab load writes 2 500kb")
	})
}

func expectReplicaBufferLimited(node string) kit.Check {
	return expect.That("a replica can't use up its master's memory", "从节点不会耗尽主节点的内存", func(ctx context.Context, r *kit.Run) (string, error) {
		limits, err := expect.ConfigValue(ctx, r, node, "client-output-buffer-limit")
		if err != nil {
			return "", err
		}
		return "", expect.ErrorIf(r, strings.Contains(limits, "slave 0 ") || strings.Contains(limits, "replica 0 "), "there is no hard limit", "没有硬性上限")
	})
}
