package documents

import (
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// A routine is the step that teaches how to find out what is wrong, before a document's diagnosis asks for that. It
// comes while a node is down, so that there is something to find. It is never a lab's last step, since stored
// checkpoints call the place after that step "finished".

// lastLogLines shows the end of a node's log. file is its name.
func lastLogLines(node, file string) kit.Cmd {
	return kit.AtLab("cat " + node + "/" + file + " | tail -n 3")
}

func replicaRoutineStep() kit.Step {
	const setting, value = "repl-timeout", "30"
	return kit.Step{
		Name:  "routine",
		Needs: masterAndReplicas(needOthersRunning(node1)),
		Commands: []kit.Cmd{
			cli(node3, "role"), infoLines(node3, "replication", "master_link"), lastLogLines(node3, "redis.log"),
			cli(node3, "config set "+setting+" "+value), cli(node3, "config rewrite"),
		},
		Look: []kit.Cmd{kit.AtLab("cat node-3/redis.conf | grep repl")},
		Checks: []kit.Check{
			expectLinkReport(node3, node1),
			expect.Provided(expect.Config(node3, setting, value), unsavedSetting(node3, setting).beforeTurn()),
			expectSaved(node3, setting, "60", value),
		},
	}
}
