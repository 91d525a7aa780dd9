// Package clusteradmin administers a cluster of any Redis as a client: it plans the layout, joins and removes nodes, and moves slots.
// redis-cli --cluster, redislab-node --create-cluster and the lab share it, each with its own connections and way of waiting.
//
//	m := clusteradmin.Migration{From: a, To: b, Slots: []int{7}}
//	err := m.Open(ctx)
//	keys, err := m.Finish(ctx, await, otherMasters)
//
// The manual doesn't show this package's names, so it promises nothing.
package clusteradmin

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Node is a node in cluster mode.
type Node struct {
	Name    string // for messages
	ID      string
	Host    string // where other nodes reach it; Meet needs an IP address
	Port    int
	BusPort string   // "" for the default
	Auth    []string // the options with which MIGRATE logs in to it
	Version version.Version

	// Send sends commands in one pipeline. It returns all replies, or an error that names the node and wraps the first error reply.
	Send func(ctx context.Context, commands ...[]string) ([]resp.Value, error)
	// Concurrent says that calls of Send may overlap, and that their order need not repeat.
	Concurrent bool
}

// Refused reports whether err is an error reply that contains the words. It knows resp's errors and those of go-redis.
func Refused(err error, words string) bool {
	var ours resp.Error
	var theirs interface {
		error
		RedisError()
	}
	return errors.As(err, &ours) && strings.Contains(string(ours), words) ||
		errors.As(err, &theirs) && strings.Contains(theirs.Error(), words)
}

// Do sends one command. An error reply is an error.
func (n Node) Do(ctx context.Context, command ...string) (resp.Value, error) {
	replies, err := n.Send(ctx, command)
	if err != nil {
		return resp.Value{}, err
	}
	return replies[0], nil
}

func (n Node) run(ctx context.Context, commands ...[]string) (err error) {
	if len(commands) > 0 {
		_, err = n.Send(ctx, commands...)
	}
	return err
}

func cluster(words ...string) []string { return append([]string{"CLUSTER"}, words...) }

// Contents returns how many other nodes the node knows, and how many keys its databases have. Both must be 0 before it joins a cluster.
func (n Node) Contents(ctx context.Context) (others, keys int64, err error) {
	replies, err := n.Send(ctx, cluster("INFO"), infoKeyspace())
	if err != nil {
		return 0, 0, err
	}
	for _, db := range ParseDatabases(replies[1].Text) {
		keys += db.Keys
	}
	return infoNumber(replies[0], "cluster_known_nodes") - 1, keys, nil
}

// infoNumber returns a field of CLUSTER INFO, or 0.
func infoNumber(info resp.Value, field string) (number int64) {
	_, rest, _ := strings.Cut(info.Text, field+":")
	_, _ = fmt.Sscan(rest, &number)
	return number
}

// Prepare gives a node its slots and an epoch of its own, before it meets the others of a new cluster.
func (n Node) Prepare(ctx context.Context, epoch int, slots ...slot.Range) error {
	var commands [][]string
	for _, r := range slots {
		add := cluster("ADDSLOTSRANGE", strconv.Itoa(r.First), strconv.Itoa(r.Last))
		if !n.Version.Offers(version.Redis70) {
			add = cluster("ADDSLOTS")
			for s := r.First; s <= r.Last; s++ {
				add = append(add, strconv.Itoa(s))
			}
		}
		commands = append(commands, add)
	}
	err := n.run(ctx, append(commands, cluster("SET-CONFIG-EPOCH", strconv.Itoa(epoch)))...)
	if Refused(err, "already non-zero") { // a node that was reset keeps its epoch; the cluster resolves equal ones
		return nil
	}
	return err
}

// Meet makes the node start a handshake with each of the others.
func (n Node) Meet(ctx context.Context, others ...Node) error {
	var commands [][]string
	for _, o := range others {
		commands = append(commands, append(cluster("MEET", o.Host, strconv.Itoa(o.Port)), strings.Fields(o.BusPort)...))
	}
	return n.run(ctx, commands...)
}

// Replicate makes the node a replica of a master that it knows.
func (n Node) Replicate(ctx context.Context, id string) error {
	return n.run(ctx, cluster("REPLICATE", id))
}

// Forget makes the node forget another one, if it knows it.
func (n Node) Forget(ctx context.Context, id string) error {
	if err := n.run(ctx, cluster("FORGET", id)); !Refused(err, "Unknown node") {
		return err
	}
	return nil
}

// Leave makes the others forget the node, and the node forget them. It must have neither slots nor replicas.
func (n Node) Leave(ctx context.Context, others []Node) error {
	for _, o := range others {
		if err := o.Forget(ctx, n.ID); err != nil {
			return err
		}
	}
	return n.run(ctx, cluster("RESET", "SOFT"))
}
