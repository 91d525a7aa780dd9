package savedtest

import (
	"context"

	"redislab/lab"
	"redislab/lab/commands"
	"redislab/lab/view"
)

// Lab is what a journal needs of a lab.Lab.
type Lab interface {
	View(context.Context) view.View
	Exec(ctx context.Context, line string) (answer string, err error)
	FaultRecord() []lab.FaultEntry
	CountWrites(context.Context) lab.WriteCount
	Played() commands.Scenario     // what was done so far
	InitialTopology() lab.Topology // before any node was added or removed
}
