package incidents

import (
	"context"
	"time"

	"redislab/exercises/internal/replkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// nameChallengeTimeout leaves time for TILT mode to end, and for a failover that needs a second election.
const nameChallengeTimeout = 45 * time.Second

// nameChallenge returns a challenge with one step, for sentinels with the given value of the setting names.
func nameChallenge(name, names string, fault expect.Action, s kit.Step) kit.Exercise {
	s.Name, s.Do = "cure", fault
	return kit.Exercise{
		ID: "incidents/" + name, Chapter: "incidents", Challenge: true, Needs: []backend.Capability{backend.CanChangeIP, backend.CanResolve},
		Topology: func() lab.Topology {
			return lab.Sentinel(3, 2, lab.Set("names", names), lab.Set("down-after-milliseconds", "2000"), lab.Set("failover-timeout", "4000"))
		},
		Steps: []kit.Step{s},
	}
}

// atEachSentinel returns the lines for each of the three sentinels.
func atEachSentinel(lines ...string) (cmds []kit.Cmd) {
	for _, s := range []string{"sentinel-1", "sentinel-2", "sentinel-3"} {
		for _, line := range lines {
			cmds = append(cmds, kit.At(s, line))
		}
	}
	return cmds
}

// rememberedIP: the sentinels have saved the master's IP in place of its name, and all pods have new IPs.
func rememberedIP() kit.Exercise {
	const remove, monitor = "SENTINEL REMOVE mymaster", "SENTINEL MONITOR mymaster node-1.lab {port:node-1} 2"
	fault := expect.Sequence(
		kit.Lines(kit.AtLab("new-ip *")),
		expect.Await(expect.Logged("sentinel-1", "+sdown sentinel").In(nameChallengeTimeout)),
	)
	return nameChallenge("remembered-ip", "resolve-only", fault, kit.Step{
		Look:     []kit.Cmd{kit.At("sentinel-1", "SENTINEL MASTER mymaster"), kit.At("node-2", "INFO replication")},
		Commands: atEachSentinel("SENTINEL CONFIG SET announce-hostnames yes", remove, monitor),
		Checks:   []kit.Check{expectWatchesByName("sentinel-1"), expectWatchesByName("sentinel-2"), expectWatchesByName("sentinel-3")},
		Pitfalls: []kit.Pitfall{
			{Name: "reset", Commands: atEachSentinel("SENTINEL RESET mymaster")},
			{Name: "monitor-again", Commands: atEachSentinel(remove, monitor)},
		},
	})
}

// expectWatchesByName expects a sentinel to know the master by its name, and to reach enough other sentinels.
func expectWatchesByName(sentinel string) kit.Check {
	en, zh := sentinel+" keeps the master's name and can find a quorum", sentinel+" 记住了主节点的主机名，且能达到 quorum"
	judge := func(ctx context.Context, r *kit.Run, f map[string]string) (string, error) {
		if name := r.Lab.MustNode("node-1").Part().HostName(); f["ip"] != name || f["flags"] != "master" {
			return f["ip"] + " " + f["flags"], r.Errorf("it should reach the master as %s", "它应该通过 %s 连上主节点", name)
		}
		return expect.Ask(ctx, r, sentinel, "SENTINEL", "CKQUORUM", lab.MyMaster)
	}
	return replkit.AboutMaster(sentinel, lab.MyMaster, en, zh, judge).In(nameChallengeTimeout)
}

// slowDNS: the name of the dead master takes so long to fail that the sentinels never leave TILT mode.
func slowDNS() kit.Exercise {
	fault := expect.Sequence(
		kit.Lines(atEachSentinel("SENTINEL DEBUG TILT-PERIOD 10000")...),
		kit.Lines(kit.AtLab("dns node-1 missing"), kit.AtLab("dns node-1 slow 3s"), kit.AtLab("kill node-1")),
		expect.Await(expect.Logged("sentinel-1", "+tilt").In(nameChallengeTimeout)),
		// Sentinels never promote a replica that lost its link long before they noticed the failure, and in TILT mode they notice nothing.
		// A restarted replica has had no link to lose, so the learner may take any time.
		kit.Lines(kit.AtLab("kill node-2 node-3"), kit.AtLab("restart node-2 node-3")),
	)
	return nameChallenge("slow-dns", "yes", fault, kit.Step{
		Commands: []kit.Cmd{kit.AtLab("dns node-1 ok")},
		Checks:   []kit.Check{expect.Logged("sentinel-1", "+switch-master").In(nameChallengeTimeout), expect.OneIsMaster("node-2", "node-3")},
		Pitfalls: []kit.Pitfall{{Name: "restart-sentinels", Commands: []kit.Cmd{
			kit.AtLab("kill sentinel-1 sentinel-2 sentinel-3"), kit.AtLab("restart sentinel-1 sentinel-2 sentinel-3"),
		}}},
	})
}
