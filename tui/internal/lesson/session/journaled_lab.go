package session

import (
	"redislab/lab"
	"redislab/lab/commands"
)

// journaledLab implements savedtest.Lab.
type journaledLab struct{ *lab.Lab }

func (l journaledLab) Played() commands.Scenario { return commands.Scenario(l.Scenario()) }

func (l journaledLab) InitialTopology() lab.Topology {
	return lab.Topology(l.Parts().Fleet.InitialPlan())
}
