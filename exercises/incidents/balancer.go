package incidents

import (
	"context"
	"slices"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/view"
)

// oldMaster is the node whose pod the balancer's incident creates again and again. It starts as a master each time.
const oldMaster = "node-1"

// balancer: a node whose name resolves again gets connections without passing its health checks first.
func balancer() kit.Exercise {
	const timeout = 90 * time.Second
	steps := []kit.Step{{
		Name: "cure",
		Do: expect.Sequence(
			kit.Lines(kit.AtLab("load writes 20"), kit.AtLab("stop "+oldMaster), kit.AtLab("dns "+oldMaster+" missing")),
			expect.Await(expectEndpointAtNewMaster().In(timeout)),
			func(_ context.Context, r *kit.Run) error {
				r.Background(func(ctx context.Context) { recreatePod(ctx, r) })
				return nil
			},
			expect.Await(expect.Event("the old master gets connections", "旧主节点收到连接", sendsToOldMaster).In(timeout)),
		),
		Look:     []kit.Cmd{kit.AtLab("endpoint"), kit.At(oldMaster, "INFO replication")},
		Commands: []kit.Cmd{kit.AtLab("endpoint init-state=fully-down")},
		Checks:   []kit.Check{expectHarmlessReturn().In(timeout), expect.Both(expectEndpointAtNewMaster(), expectMasterBehindEndpoint()).In(timeout)},
		Pitfalls: []kit.Pitfall{{Name: "more-checks", Commands: []kit.Cmd{kit.AtLab("endpoint delay=1m")}}},
	}}
	return kit.Exercise{
		ID: "incidents/balancer", Chapter: "incidents", Challenge: true, Needs: []backend.Capability{backend.CanResolve}, Steps: steps,
		Topology: func() lab.Topology {
			return lab.Sentinel(3, 2, lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "4000")).
				With(lab.Set("endpoint", "any-master"), lab.Set("endpoint-delay", "15s")).
				WithNode(oldMaster, lab.Set("orchestrator", "yes"), lab.Set("disk", "lost"))
		},
	}
}

// podDownTime is how long the pod stays away. After a shorter time, the sentinels may need 20 seconds to demote the node: they ask it for
// its role every 10 seconds, and act on the second answer.
const podDownTime = 9 * time.Second

// recreatePod creates the old master's pod, deletes it when the sentinels have demoted the node, and repeats this until ctx ends. It
// ignores errors, since the learner may have stopped or started the node already.
func recreatePod(ctx context.Context, r *kit.Run) {
	n, faults := r.Lab.MustNode(oldMaster), r.Lab.Parts().Faults
	for err := ctx.Err(); err == nil; err = r.Sleep(ctx, podDownTime) {
		_ = n.Restart(ctx)
		_ = faults.RepairDNS(ctx, n.Part())
		for role, tries := view.Master, 0; role == view.Master && tries < 30 && r.Sleep(ctx, time.Second) == nil; tries++ {
			role, _ = n.Role(ctx)
		}
		_, _ = n.Stop(ctx), faults.DropDNS(ctx, n.Part())
	}
}

func sendsToOldMaster(e view.Event) bool {
	targets := strings.Fields(e.Fields["targets"])
	return e.Kind == view.EventEndpoint && len(targets) > 1 && slices.Contains(targets, oldMaster)
}

// expectHarmlessReturn expects that the old master got no connections between its last start and its demotion.
func expectHarmlessReturn() kit.Check {
	return expect.That(oldMaster+" comes back, and is demoted without getting a connection", oldMaster+" 重新启动，直到被降级都没有收到连接", func(_ context.Context, r *kit.Run) (string, error) {
		spared, harmless, demotion := false, false, ""
		for _, e := range r.Events() {
			switch {
			case e.Kind == view.EventDiskLost:
				spared = true
			case e.Kind == view.EventEndpoint && slices.Contains(strings.Fields(e.Fields["targets"]), oldMaster):
				spared, harmless = false, false
			case e.Fields["name"] == "+convert-to-slave":
				harmless, demotion = spared, e.Text
			}
		}
		if len(r.Lab.Faults()) > 0 {
			return "", r.Errorf("a cut link is not a fix: run @lab heal", "切断链路不算修复：请执行 @lab heal")
		}
		return demotion, expect.ErrorIf(r, !harmless, "not yet; it comes back about every 20 seconds", "还没有；它大约每 20 秒重新启动一次")
	})
}

func expectEndpointAtNewMaster() kit.Check {
	return expect.That("the endpoint leads to the new master", "入口指向新的主节点", func(ctx context.Context, r *kit.Run) (string, error) {
		targets := r.View(ctx).Endpoint.Targets
		return strings.Join(targets, ", "), expect.ErrorIf(r, len(targets) != 1 || targets[0] == oldMaster, "not yet", "还没有")
	})
}

func expectMasterBehindEndpoint() kit.Check {
	return expect.That("a client of the endpoint reaches a master", "入口的客户端连到的是主节点",
		func(ctx context.Context, r *kit.Run) (string, error) {
			c := r.Lab.NewObserver().EndpointClient()
			defer func() { _ = c.Close() }()
			text, err := c.Info(ctx, "replication").Result()
			if err != nil {
				return "", err
			}
			role := view.ParseInfo(text)["role"]
			return "role:" + role, expect.ErrorIf(r, role != "master", "not %s", "不是 %s", "master")
		})
}
