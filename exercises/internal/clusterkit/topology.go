// Package clusterkit holds the topologies, actions and checks that the cluster chapters share.
//
//	return clusterkit.WithLessonDefaults(kit.Exercise{ID: "failures/racks", Topology: clusterkit.SixNodes, Steps: steps})
//
// SixNodes uses Redis's default node timeout of 15 s, which WithLessonDefaults shortens when the lesson runs in real time. Steps and prose
// read the timeout from the run: {val:node-timeout}.
package clusterkit

import (
	"context"
	"strconv"
	"strings"
	"time"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
)

const node1, node2, node3, node7 = "node-1", "node-2", "node-3", "node-7"

// WithGossipTimeout shortens the node timeout in real time, so that nodes check each other more often.
func WithGossipTimeout(t lab.Topology) lab.Topology {
	return t.With(lab.Set("cluster-node-timeout", "3000"))
}

// ThreeMasters returns the smallest cluster that redis-cli creates, without replicas.
func ThreeMasters() lab.Topology { return lab.Cluster(3, 0) }

// Masters returns the masters of SixNodes.
func Masters() []string { return []string{node1, node2, node3} }

// The first slot of each master.
const (
	FirstSlot1 = 0
	FirstSlot2 = 5461
	FirstSlot3 = 10923
)

// Directives that lessons set.
const (
	NodeTimeoutDirective      = "cluster-node-timeout"
	FullCoverageDirective     = "cluster-require-full-coverage"
	MigrationBarrierDirective = "cluster-migration-barrier"
	ValidityFactorDirective   = "cluster-replica-validity-factor"
	NoFailoverDirective       = "cluster-replica-no-failover"
	AllowMigrationDirective   = "cluster-allow-replica-migration"
)

const (
	FirstPort            = 7001 // the first port in the source documents
	DefaultNodeTimeoutMs = "15000"
	ShortNodeTimeoutMs   = "2000"
)

// NodeTimeoutVal is the run's cluster-node-timeout. Prose shows it as {val:node-timeout}.
const NodeTimeoutVal kit.Key[time.Duration] = "node-timeout"

// ElectionTimeout is far longer than a failover takes, even after a failed election.
const ElectionTimeout = 90 * time.Second

// LongElectionTimeout is the more generous limit for lessons that watch an election on the bus.
const LongElectionTimeout = 2 * time.Minute

// SixNodes returns the cluster of the source documents. The masters are node-1 (slots 0 to 5460), node-2 (5461 to 10922) and
// node-3 (10923 to 16383). Their replicas are node-5, node-6 and node-4, in that order.
func SixNodes() lab.Topology {
	return lab.Cluster(3, 1, backend.Directive{Name: NodeTimeoutDirective, Value: DefaultNodeTimeoutMs}).WithPorts(FirstPort)
}

// SixNodesPlusReplica returns SixNodes with node-7 as a second replica of node-1.
func SixNodesPlusReplica() lab.Topology {
	t := SixNodes()
	t.Nodes = append(t.Nodes, backend.NodeSpec{ID: node7, Cluster: true, Follows: node1})
	return t.WithPorts(FirstPort)
}

// WithShortTimeout returns the topology with a short node timeout.
func WithShortTimeout(t lab.Topology) lab.Topology {
	return t.With(backend.Directive{Name: NodeTimeoutDirective, Value: ShortNodeTimeoutMs}) // the last directive wins
}

// WithRestartTimeout returns the topology with a node timeout that is short, but longer than a learner needs to restart or resume a node by hand.
// Where the lab types, it pauses before each line so that people can follow.
func WithRestartTimeout(t lab.Topology) lab.Topology {
	return t.With(backend.Directive{Name: NodeTimeoutDirective, Value: "6000"})
}

// WithLessonDefaults fills in what lessons on SixNodes have in common. Every check gets at least the time that nodes need to spread a change
// by gossip.
func WithLessonDefaults(ex kit.Exercise) kit.Exercise {
	ex.Chapter, _, _ = strings.Cut(ex.ID, "/")
	if ex.Short == nil {
		ex.Short = WithShortTimeout
	}
	for _, s := range ex.Steps {
		for i := range s.Checks {
			s.Checks[i].Within = max(s.Checks[i].Within, expect.GossipWithin)
		}
	}
	ex.Begin = expect.Sequence(func(_ context.Context, r *kit.Run) error {
		for _, d := range r.Lab.Topology().Nodes[0].Directives {
			if ms, err := strconv.Atoi(d.Value); err == nil && d.Name == NodeTimeoutDirective {
				NodeTimeoutVal.Set(r, time.Duration(ms)*time.Millisecond)
			}
		}
		return nil
	}, ex.Begin)
	return ex
}

// LessonWithoutFailures is like WithLessonDefaults, for lessons in which no node fails. Nobody waits for the node timeout there, so it need not be short. With a
// short one, slow nodes on a busy machine would look like failed ones.
func LessonWithoutFailures(ex kit.Exercise) kit.Exercise {
	ex = WithLessonDefaults(ex)
	ex.Short = nil
	return ex
}

// StartUnjoined returns an Exercise.Begin that starts nodes which have not joined the cluster yet. After fixed ports, they get
// the next ones.
func StartUnjoined(ids ...string) func(context.Context, *kit.Run) error {
	return func(ctx context.Context, r *kit.Run) error {
		for _, id := range ids {
			spec := backend.NodeSpec{ID: id, Cluster: true, Alone: true, Directives: r.Lab.Topology().Nodes[0].Directives}
			if nodes := r.Lab.Topology().Nodes; nodes[len(nodes)-1].Port != 0 {
				spec.Port = nodes[len(nodes)-1].Port + 1
			}
			_, err := r.Lab.AddNode(ctx, spec)
			if err != nil && spec.Port != 0 { // another program may have the port
				spec.Port = 0
				_, err = r.Lab.AddNode(ctx, spec)
			}
			if err != nil {
				return err
			}
		}
		r.View(ctx) // the view reads the nodes' IDs, which commands need
		return nil
	}
}
