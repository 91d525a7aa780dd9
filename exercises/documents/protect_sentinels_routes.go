package documents

import (
	"slices"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// groupLines are the parts of a route through protectedGroupTask, in the order in which they are typed.
type groupLines struct {
	nodePasswords, masterAuth, replicas, startNodes      []kit.Cmd
	monitor, authPass, sentinelPasswords, startSentinels []kit.Cmd
	afterwards                                           []kit.Cmd
}

func (g groupLines) commands() []kit.Cmd {
	return slices.Concat(g.nodePasswords, g.masterAuth, g.replicas, g.startNodes,
		g.monitor, g.authPass, g.sentinelPasswords, g.startSentinels, g.afterwards)
}

func protectedGroupSolution() groupLines {
	return groupLines{
		nodePasswords:     []kit.Cmd{onNodeFiles("requirepass " + nodePassword)},
		masterAuth:        []kit.Cmd{onNodeFiles("masterauth " + nodePassword)},
		replicas:          inFilesOf(slaveOf(node1), node2, node3),
		startNodes:        []kit.Cmd{startNodes()},
		monitor:           []kit.Cmd{monitorInFiles(node1), onSentinelFiles(quickDownAfterLine)},
		authPass:          []kit.Cmd{onSentinelFiles("sentinel auth-pass mymaster " + nodePassword)},
		sentinelPasswords: []kit.Cmd{onSentinelFiles("requirepass " + sentinelPassword)},
		startSentinels:    []kit.Cmd{startSentinels()},
	}
}

const quickDownAfterLine = "sentinel down-after-milliseconds mymaster 3000"

// inFilesOf appends a line to the files of some nodes and sentinels.
func inFilesOf(line string, ids ...string) (cmds []kit.Cmd) {
	for _, id := range ids {
		file := expect.Either(slices.Contains(threeSentinels(), id), "/sentinel.conf", "/redis.conf")
		cmds = append(cmds, program.Append(id+file, line))
	}
	return cmds
}

// solutionWith returns the solution's lines after a change.
func solutionWith(change func(*groupLines)) []kit.Cmd {
	g := protectedGroupSolution()
	change(&g)
	return g.commands()
}

// setPasswordsAtRunTime protects running nodes. then follows on each of them.
func setPasswordsAtRunTime(then string) func(*groupLines) {
	return func(g *groupLines) {
		g.nodePasswords, g.masterAuth = nil, nil
		for _, id := range threeNodes() {
			g.startNodes = append(g.startNodes, cli(id, "config set masterauth secret requirepass secret"),
				cli(id, "-a secret "+then))
		}
	}
}

func protectedGroupRoutes() []kit.Route {
	return []kit.Route{
		{Name: "rewritten-files", Commands: solutionWith(setPasswordsAtRunTime("config rewrite"))},
		{Name: "one-password-and-defaults", Commands: solutionWith(func(g *groupLines) {
			g.nodePasswords = []kit.Cmd{onNodeFiles("requirepass 'my own'")}
			g.masterAuth = []kit.Cmd{onNodeFiles("masterauth 'my own'")}
			g.replicas, g.monitor = inFilesOf(slaveOf(node3), node1, node2), []kit.Cmd{monitorInFiles(node3)}
			g.authPass = []kit.Cmd{onSentinelFiles("sentinel auth-pass mymaster 'my own'")}
			g.sentinelPasswords = []kit.Cmd{onSentinelFiles("requirepass 'my own'")}
		})},
		{Name: "auth-pass-first", Commands: solutionWith(func(g *groupLines) { // since Redis 6.2, any order works
			g.monitor, g.authPass = g.authPass, g.monitor
		})},
		{Name: "user-for-replicas", Commands: solutionWith(func(g *groupLines) {
			g.masterAuth = []kit.Cmd{
				onNodeFiles("user copier on >other +psync +replconf +ping"),
				onNodeFiles("masteruser copier"), onNodeFiles("masterauth other"),
			}
		})},
		{Name: "sentinel-pass", Commands: solutionWith(func(g *groupLines) {
			g.sentinelPasswords = append(g.sentinelPasswords,
				onSentinelFiles("sentinel sentinel-pass "+sentinelPassword))
		})},
	}
}

func protectedGroupPitfalls() []kit.Pitfall {
	pitfall := func(name string, change func(*groupLines)) kit.Pitfall {
		return kit.Pitfall{Name: name, Commands: solutionWith(change)}
	}
	return []kit.Pitfall{
		pitfall("open-replica", func(g *groupLines) { g.nodePasswords = inFilesOf("requirepass secret", node1, node2) }),
		pitfall("open-sentinels", func(g *groupLines) { g.sentinelPasswords = nil }),
		pitfall("old-master-stays-out", func(g *groupLines) {
			g.masterAuth = inFilesOf("masterauth secret", node2, node3)
		}),
		pitfall("one-replica", func(g *groupLines) { g.replicas = g.replicas[:1] }),
		pitfall("no-auth-pass", func(g *groupLines) { g.authPass = nil }),
		pitfall("only-at-run-time", setPasswordsAtRunTime("ping")),
		pitfall("two-sentinels", func(g *groupLines) {
			g.startSentinels = []kit.Cmd{program.Sentinel(sentinel1), program.Sentinel(sentinel2)}
		}),
		pitfall("different-passwords", func(g *groupLines) {
			g.sentinelPasswords = append(g.sentinelPasswords, inFilesOf("requirepass other", sentinel3)...)
		}),
		pitfall("password-after-the-first-start", func(g *groupLines) {
			g.afterwards = slices.Concat([]kit.Cmd{kit.AtLab("stop sentinel-1 sentinel-2 sentinel-3")},
				g.sentinelPasswords, g.startSentinels)
			g.sentinelPasswords = nil
		}),
		pitfall("no-snapshots", func(g *groupLines) {
			g.afterwards = []kit.Cmd{cli(node2, "-a "+nodePassword+` config set save ""`)}
		}),
		pitfall("quorum-of-four", func(g *groupLines) {
			g.afterwards = []kit.Cmd{cli(sentinel2, "-a "+sentinelPassword+" sentinel set mymaster quorum 4")}
		}),
	}
}
