package documents

import (
	"redislab/exercises/internal/clusterkit"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// clusterRoutineStep asks an observer about a master that is down, which seesFailure checks.
func clusterRoutineStep(observer string, seesFailure kit.Check, roles []kit.Role, needs []kit.Need) kit.Step {
	return kit.Step{
		Name:  "routine",
		Roles: roles,
		Needs: needs,
		Look: []kit.Cmd{
			cli(observer, "cluster info | head -n 5"), cli(observer, "cluster nodes | grep fail"),
			kit.AtLab("cat " + observer + "/redis.log | grep -i fail | tail -n 2"),
		},
		Checks: []kit.Check{seesFailure.In(clusterkit.ElectionTimeout)},
	}
}

// clusterFilesStep shows the settings with which a node would come back.
func clusterFilesStep(observer string, dead kit.Role, roles []kit.Role, needs []kit.Need) kit.Step {
	return kit.Step{
		Name:  "files",
		Roles: roles,
		Needs: needs,
		Look: []kit.Cmd{
			kit.AtLab("cat " + dead.String() + "/redis.conf | grep -E 'enabled|config-file'"),
			kit.AtLab("cat " + dead.String() + "/nodes.conf | grep myself"),
		},
		Checks: []kit.Check{expect.Config(observer, "cluster-config-file", "nodes.conf")},
	}
}
