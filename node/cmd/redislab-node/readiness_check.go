package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"redislab/node/engine/config"
	"redislab/node/resp"
)

// readyTarget is what --ready waits for, besides what a node can find out itself: a node cannot know of others that have not started yet.
type readyTarget struct {
	replicasPerMaster  int // of each master
	sentinelsPerMaster int // of each master, including this one
}

// parseReadyTarget takes --replicas N and --sentinels N from the front of the arguments.
func parseReadyTarget(args []string) (e readyTarget, rest []string, err error) {
	for len(args) > 0 {
		n := map[string]*int{"--replicas": &e.replicasPerMaster, "--sentinels": &e.sentinelsPerMaster}[args[0]]
		if n == nil {
			break
		}
		if len(args) > 1 {
			*n, err = strconv.Atoi(args[1])
		}
		if len(args) < 2 || err != nil || *n < 0 {
			return e, nil, fmt.Errorf("%s needs a number, as in --ready --replicas 2 --sentinels 3", args[0])
		}
		args = args[2:]
	}
	return e, args, nil
}

// check returns what a server still lacks to play its part in a failover.
func (e readyTarget) check(set *config.Set) error {
	c, err := login(set, localAddress(set))
	if err != nil {
		return err
	}
	defer c.Close()
	return e.checkServer(c)
}

func (e readyTarget) checkServer(c *client) error {
	reply, err := c.do("INFO")
	if err != nil {
		return err
	}
	info := infoFields(reply.Text)
	mode := cmp.Or(info["redis_mode"], info["server_mode"]) // the second is Valkey's
	switch {
	case info["sentinel_tilt"] == "1":
		return errors.New("the sentinel is in tilt mode")
	case mode == "sentinel":
		return e.checkSentinel(c)
	case info["loading"] == "1":
		return errLoading
	case info["role"] == "slave" && info["master_link_status"] != "up":
		return fmt.Errorf("the replica is not in sync with its master %s:%s", info["master_host"], info["master_port"])
	case info["role"] == "slave" && (info["aof_rewrite_in_progress"] == "1" || info["aof_rewrite_scheduled"] == "1"):
		return errors.New("the replica is writing its append-only file") // after a full sync, it refuses SIGTERM until that is done
	}
	if online := strings.Count(reply.Text, ",state=online,"); info["role"] == "master" && online < e.replicasPerMaster {
		return fmt.Errorf("the master has %d of %d replicas", online, e.replicasPerMaster)
	}
	if mode == "cluster" {
		return e.checkCluster(c)
	}
	return nil
}

// infoFields returns the fields of a reply to INFO or CLUSTER INFO.
func infoFields(text string) map[string]string {
	fields := map[string]string{}
	for line := range strings.Lines(text) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), ":")
		fields[name] = value
	}
	return fields
}

// checkCluster checks that a node knows the replicas of all masters. A master does not vote for a node that it doesn't know as a replica.
func (e readyTarget) checkCluster(c *client) error {
	state, err1 := c.do("CLUSTER", "INFO")
	nodes, err2 := c.do("CLUSTER", "NODES")
	if err := errors.Join(err1, err2); err != nil {
		return err
	}
	if infoFields(state.Text)["cluster_state"] != "ok" {
		return errors.New("the cluster's state is not ok")
	}
	var masters []nodeLine
	replicas := map[string]int{}
	for line := range strings.Lines(nodes.Text) {
		if f := strings.Fields(line); len(f) >= 8 {
			n := parseNodeLine(f, 0)
			if replicas[n.masterID]++; n.hasSlots {
				masters = append(masters, n)
			}
		}
	}
	for _, m := range masters {
		if replicas[m.id] < e.replicasPerMaster {
			return fmt.Errorf("the node knows %d of %d replicas of the master %s", replicas[m.id], e.replicasPerMaster, m.addr)
		}
	}
	return nil
}

func (e readyTarget) checkSentinel(c *client) error {
	masters, err := querySentinelInstances(c, "MASTERS")
	if err == nil && len(masters) == 0 {
		err = errors.New("the sentinel monitors no master")
	}
	for _, m := range masters {
		if err := e.checkMonitored(c, m); err != nil {
			return fmt.Errorf("%s: %w", m["name"], err)
		}
	}
	return err
}

// checkMonitored checks that a sentinel could replace a master. A replica or sentinel that is down counts as known, but not as usable.
func (e readyTarget) checkMonitored(c *client, master sentinelInstance) error {
	replicas, err1 := querySentinelInstances(c, "REPLICAS", master["name"])
	sentinels, err2 := querySentinelInstances(c, "SENTINELS", master["name"])
	switch err := errors.Join(err1, err2); {
	case err != nil:
		return err
	case !master.isUsable():
		return fmt.Errorf("the master does not answer (%s)", master["flags"])
	case len(replicas) < max(e.replicasPerMaster, 1):
		return fmt.Errorf("the sentinel knows %d of %d replicas", len(replicas), max(e.replicasPerMaster, 1))
	case len(sentinels)+1 < e.sentinelsPerMaster:
		return fmt.Errorf("the sentinel knows %d of %d sentinels", len(sentinels)+1, e.sentinelsPerMaster)
	case !slices.ContainsFunc(replicas, sentinelInstance.isUsable):
		return errors.New("no replica is in sync")
	}
	for _, other := range slices.Concat(replicas, sentinels) {
		if !other.isUsable() && !other.hasFlag("s_down") {
			return fmt.Errorf("%s:%s is not connected or not in sync", other["ip"], other["port"])
		}
	}
	// On a swarm, a name leads to a container only once it is healthy. Sentinels that know each other by name would wait for ever.
	if slices.ContainsFunc(sentinels, func(s sentinelInstance) bool { return s.hasFlag("s_down") && net.ParseIP(s["ip"]) == nil }) {
		return nil
	}
	_, err := c.do("SENTINEL", "CKQUORUM", master["name"])
	return err
}

// sentinelInstance is what a sentinel says about a master, a replica or another sentinel.
type sentinelInstance map[string]string

func (i sentinelInstance) hasFlag(flag string) bool {
	return slices.Contains(strings.Split(i["flags"], ","), flag)
}

func (i sentinelInstance) isUsable() bool {
	return !i.hasFlag("s_down") && !i.hasFlag("disconnected") && i["runid"] != "" && i["master-link-status"] != "err"
}

// querySentinelInstances sends a SENTINEL command that returns a list.
func querySentinelInstances(c *client, words ...string) (all []sentinelInstance, err error) {
	var reply resp.Value
	if reply, err = c.do(append([]string{"SENTINEL"}, words...)...); err != nil {
		return nil, err
	}
	for _, fields := range reply.Items {
		all = append(all, fields.Fields())
	}
	return all, nil
}
