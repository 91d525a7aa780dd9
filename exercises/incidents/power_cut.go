package incidents

import (
	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

// powerCut: the append-only file ends in zeros.
func powerCut() kit.Exercise {
	const node, manifest = "node-1", "node-1/appendonlydir/appendonly.aof.manifest"
	return kit.Exercise{
		ID: "incidents/power-cut", Chapter: "incidents", Challenge: true, Needs: []backend.Capability{backend.CanPowerOff},
		Topology: func() lab.Topology {
			return lab.Single().With(lab.Set("appendonly", "yes"), lab.Set("save", `""`))
		},
		Steps: []kit.Step{{
			Name: "cure",
			// With everysec, what is synced would depend on the moment within the second.
			Do: expect.Sequence(
				kit.Lines(kit.At(node, "CONFIG SET appendfsync always"), kit.At(node, "SET order:1 paid"), kit.At(node, "SET order:2 paid")),
				kit.Lines(kit.At(node, "CONFIG SET appendfsync no"), kit.At(node, "SET order:3 paid")),
				kit.Lines(kit.AtLab("power-off "+node+" torn"), kit.AtLab("power-on "+node)),
			),
			Look:     []kit.Cmd{kit.AtLab("redis-check-aof " + manifest)},
			Commands: []kit.Cmd{program.Answering("y", kit.AtLab("redis-check-aof --fix "+manifest)), program.Server(node)},
			Checks:   []kit.Check{expect.Keeps(node, "order:1"), expect.Get(node, "order:2", "paid")},
			Pitfalls: []kit.Pitfall{{Name: "start-empty", Commands: []kit.Cmd{kit.AtLab("wipe " + node), kit.AtLab("restart " + node)}, Fatal: true}},
		}},
	}
}
