// Package program writes the command lines of Redis's own programs for lessons, and prepares the nodes that a learner starts with them.
// It also imitates a server.
package program

import (
	"fmt"
	"strings"

	"redislab/exercises/kit"
)

// Server starts a node that doesn't run.
func Server(node string) kit.Cmd { return kit.AtLab("redis-server " + node + "/redis.conf") }

// Sentinel starts a sentinel that doesn't run.
func Sentinel(node string) kit.Cmd { return kit.AtLab("redis-sentinel " + node + "/sentinel.conf") }

// Append adds a line to a configuration file.
func Append(file, line string) kit.Cmd { return kit.AtLab(`echo "` + line + `" >> ` + file) }

// Each runs a command in a loop, with $i from 1 to last.
func Each(last int, c kit.Cmd) kit.Cmd {
	return kit.AtLab(fmt.Sprintf("for i in {1..%d}; do %s; done", last, c.Line))
}

// Answering pipes the answer to a command's question into it.
func Answering(answer string, c kit.Cmd) kit.Cmd { return kit.AtLab("echo " + answer + " | " + c.Line) }

// Create plans a cluster with one replica for each master, and asks whether to create it.
func Create(nodes ...string) kit.Cmd {
	return cluster("create {addr:%s} --cluster-replicas 1", strings.Join(nodes, "} {addr:"))
}

// Check checks the cluster that member belongs to.
func Check(member string) kit.Cmd { return cluster("check {addr:%s}", member) }

// Fix ends the moves of half-moved slots in the cluster that member belongs to.
func Fix(member string) kit.Cmd { return cluster("fix {addr:%s}", member) }

// CLI sends one command to a node.
func CLI(node, command string) kit.Cmd {
	return kit.AtLab("redis-cli -p {port:" + node + "} " + command)
}

// Replicate makes a node of a cluster a replica of a master.
func Replicate(node, master string) kit.Cmd { return CLI(node, "cluster replicate {id:"+master+"}") }

// AddNode adds a node to the cluster that member belongs to, as a master without slots.
func AddNode(node, member string) kit.Cmd {
	return cluster("add-node {addr:%s} {addr:%s}", node, member)
}

// AddReplica is like AddNode, but the node joins as a replica of master.
func AddReplica(node, member, master string) kit.Cmd {
	return kit.AtLab(AddNode(node, member).Line + " --cluster-slave --cluster-master-id {id:" + master + "}")
}

// DelNode removes a node from the cluster that member belongs to.
func DelNode(node, member string) kit.Cmd { return cluster("del-node {addr:%s} {id:%s}", member, node) }

// Reshard moves the lowest slots of a master to another master.
func Reshard(slots int, from, to string) kit.Cmd { return ReshardVia(to, fmt.Sprint(slots), from, to) }

// ReshardVia is like Reshard, and enters the cluster through member. The number may be a placeholder.
func ReshardVia(member, slots, from, to string) kit.Cmd {
	return cluster("reshard {addr:%s} --cluster-from {id:%s} --cluster-to {id:%s} --cluster-slots %s --cluster-yes",
		member, from, to, slots)
}

func cluster(format string, args ...any) kit.Cmd {
	return kit.AtLab("redis-cli --cluster " + fmt.Sprintf(format, args...))
}
