package fleet

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/internal/nodes/poll"
	"redislab/lab/view"
	"redislab/node/redis/event"
)

func (n *Node) publishObservation(o view.Observation) {
	if n.fleet.Hold.Caused(n.spec.ID, o) {
		return
	}
	if o.At.IsZero() {
		o.At = n.fleet.Clock().Now()
	}
	if o.Text == "" {
		o.Text = o.Describe(n.spec.ID)
	}
	n.fleet.Crashes.recordIfCrash(n.spec.ID, o)
	if n.spec.Cluster {
		o = n.withNodeIDs(o)
	}
	o = n.fleet.withMasterCondition(o)
	n.fleet.Stream.Publish(view.Event{At: o.At, Node: n.spec.ID, Kind: o.Kind, Fields: o.Fields, Text: o.Text})
}

// withNodeIDs returns an event with the lab's IDs of nodes instead of the cluster's. It also adds what nodes leave out: the role of a
// node that is down, and the master that a replica wants to replace.
func (n *Node) withNodeIDs(o view.Observation) view.Observation {
	o.Fields = maps.Clone(o.Fields)
	mentioned := strings.Join(slices.AppendSeq([]string{o.Text}, maps.Values(o.Fields)), " ")
	for _, other := range n.fleet.Nodes() {
		id, name := other.ClusterID(), other.ID()
		if id == "" || !strings.Contains(mentioned, id) {
			continue
		}
		o.Text = strings.ReplaceAll(o.Text, id, name)
		for field, value := range o.Fields {
			o.Fields[field] = strings.ReplaceAll(value, id, name)
		}
	}
	switch o.Kind {
	case event.ClusterPFail, event.ClusterFail, event.ClusterBack:
		if about := n.fleet.Node(o.Fields["node"]); about != nil {
			o.Fields["role"] = string(about.selfMember().Role)
		}
	case event.ClusterManual, event.ClusterDelay, event.ClusterElection, event.ClusterStuck:
		if m := n.selfMember(); m.Role == view.Replica && m.MasterID != "" {
			o.Fields["master"] = m.MasterID
		}
	}
	return o
}

// withMasterCondition returns o with the condition that its master has now, if o is about the health of a master.
func (fl *Fleet) withMasterCondition(o view.Observation) view.Observation {
	if !o.IsAboutHealth() {
		return o
	}
	v := view.View{Faults: fl.Faults()}
	// Every node of a large cluster reports each death, so this must be cheap. The other members matter only for who the voters are, and
	// without faults one member's beliefs will do.
	hasEnough := false
	for _, n := range fl.Nodes() {
		switch {
		case o.Kind == view.EventSentinel || n.spec.ID == o.Fields["node"]:
			v.Nodes = append(v.Nodes, fl.NodeView(n, nil))
		case !hasEnough:
			other := view.NodeView{ID: n.spec.ID, State: n.State(), Cluster: fl.poller.Last(n).Cluster}
			v.Nodes = append(v.Nodes, other)
			hasEnough = len(v.Faults) == 0 && !other.Ended() && other.Cluster.Owner(0) != nil
		}
	}
	return v.WithCondition(o)
}

// CheckEvents returns an error if the events of replication contradict the counters in INFO.
func (fl *Fleet) CheckEvents(ctx context.Context) error {
	const tries, pause = 20, 50 * time.Millisecond
	for try := 1; ; try++ {
		var errs []error
		for _, n := range fl.Nodes() {
			if n.State() == view.StateUp && !n.spec.Sentinel {
				errs = append(errs, n.checkSyncEvents(ctx))
			}
		}
		if err := errors.Join(errs...); err == nil || try == tries || fl.Clock().Sleep(ctx, pause) != nil {
			return err
		}
	}
}

func (n *Node) checkSyncEvents(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, n.fleet.Life.Overload.Extend(poll.Timeout))
	defer cancel()
	conn := n.AdminConn()
	defer conn.Close()
	info, err := conn.Info(ctx, "server", "stats", "replication", "commandstats")
	if err != nil {
		return nil // there is nothing to compare with
	}
	return view.CheckSyncEvents(n.spec.ID, n.fleet.Events(), info)
}
