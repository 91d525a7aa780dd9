package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"redislab/node/client/clusteradmin"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// createTimeout is how long the nodes may take to start, meet and agree.
const createTimeout = time.Minute

const readyMessage = "The cluster is ready."

// createCluster makes a cluster of the nodes at the addresses (HOST:PORT, masters first), and returns the exit status. With keep, it then
// maintains the cluster until a signal arrives.
func createCluster(args, environment []string, keep bool) int {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	p, err := planFromArgs(args, environment)
	if err == nil && keep {
		startRecord{Keeper: true}.save()
		_ = p.create(ctx) // it tries more often than keep, which says what is missing
		p.maintain(ctx)
		return 0
	}
	if err == nil {
		err = p.create(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "creating the cluster:", err)
		return 1
	}
	fmt.Println(readyMessage)
	return 0
}

// planFromArgs parses the arguments. It takes the nodes' password from the environment, which they share.
func planFromArgs(args, environment []string) (clusterPlan, error) {
	directives, err := withEnvironment(nil, environment)
	if err != nil {
		return clusterPlan{}, err
	}
	set, _, err := parseConfig(directives)
	if err != nil {
		return clusterPlan{}, err
	}
	return newPlan(args, func(addr string) (*client, error) { return login(set, addr) })
}

// clusterPlan is the cluster that is wanted. The first nodes are its masters in the beginning, and the others are their replicas in turn. So the
// nodes of a shard are as many places apart as there are masters.
type clusterPlan struct {
	addrs       []string // HOST:PORT
	masterCount int
	dial        func(addr string) (*client, error)
}

func newPlan(args []string, dial func(addr string) (*client, error)) (clusterPlan, error) {
	if len(args) < 2 {
		return clusterPlan{}, errors.New("the arguments are REPLICAS HOST:PORT…")
	}
	replicas, err := strconv.Atoi(args[0])
	addrs := args[1:]
	if err != nil || replicas < 0 || len(addrs)%(replicas+1) != 0 {
		return clusterPlan{}, fmt.Errorf("%d nodes cannot be masters with %s replicas each: write that number, and then all nodes as HOST:PORT", len(addrs), args[0])
	}
	return clusterPlan{addrs, len(addrs) / (replicas + 1), dial}, nil
}

// create works until the cluster is complete. It leaves an existing cluster as it is, and completes one that was left half-made.
func (p clusterPlan) create(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, createTimeout)
	defer cancel()
	return retry(ctx, p.reconcile)
}

// retry calls try until it succeeds or ctx ends, and returns its last error.
func retry(ctx context.Context, try func() error) error {
	pause := time.NewTicker(50 * time.Millisecond)
	defer pause.Stop()
	for {
		err := try()
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-pause.C:
		}
	}
}

// reconcileInterval is how often keep checks the nodes of a cluster.
const reconcileInterval = time.Second

// maintain maintains a cluster whose nodes may come back at other addresses, or without their data. Redis knows its nodes by IP address: if all
// of them change, no node finds another. Their names stay the same, so keep introduces the nodes behind these names again.
func (p clusterPlan) maintain(ctx context.Context) {
	pause := time.NewTicker(reconcileInterval)
	defer pause.Stop()
	var said string
	for {
		say := readyMessage
		err := p.reconcile()
		if err == nil {
			err = markReady()
		}
		if err != nil {
			say = "The cluster is not ready: " + err.Error()
		}
		if say != said {
			fmt.Println(say)
			said = say
		}
		select {
		case <-ctx.Done():
			return
		case <-pause.C:
		}
	}
}

// reconcile does what can be done now with the nodes that answer, and returns what is still missing.
func (p clusterPlan) reconcile() error {
	var missing error
	var nodes []*clusterMember
	for i, addr := range p.addrs {
		n, err := p.queryNode(addr, i%p.masterCount)
		if err != nil {
			missing = cmp.Or(missing, fmt.Errorf("%s: %w", addr, err))
			continue
		}
		defer n.Close()
		nodes = append(nodes, n)
	}
	if !slices.ContainsFunc(nodes, func(n *clusterMember) bool { return len(n.knownNodes) > 1 }) {
		if missing == nil {
			missing = distributeSlots(nodes, p.masterCount)
		}
		if missing != nil {
			return missing // a cluster begins with all of its nodes
		}
	}
	for _, step := range []func([]*clusterMember) error{meetAll, attachReplicas, checkAgreement} {
		missing = cmp.Or(missing, step(nodes))
	}
	if missing == nil {
		missing = forgetStaleNodes(nodes)
	}
	if missing == nil {
		missing = checkInSync(nodes)
	}
	return missing
}

// checkInSync returns an error unless all replicas have their data, and all nodes know whose replicas they are.
func checkInSync(nodes []*clusterMember) error {
	for _, n := range nodes {
		if err := (readyTarget{}).checkServer(n.client); err != nil {
			return fmt.Errorf("%s: %w", n.addr, err)
		}
		for _, o := range nodes {
			if n.knownNodes[o.self.id].masterID != o.self.masterID {
				return fmt.Errorf("%s does not know the role of %s yet", n.addr, o.addr)
			}
		}
	}
	return nil
}

// clusterMember is a node that answers, with what it says.
type clusterMember struct {
	*client
	addr       string
	shard      int
	self       nodeLine
	knownNodes map[string]nodeLine // by ID, itself included
}

// nodeLine is a line of CLUSTER NODES.
type nodeLine struct {
	id, addr            string
	masterID            string // "" for a master
	connected, hasSlots bool
	failed              bool
}

func (p clusterPlan) queryNode(addr string, shard int) (*clusterMember, error) {
	c, err := p.dial(addr)
	if err != nil {
		return nil, err
	}
	n := &clusterMember{client: c, addr: addr, shard: shard, knownNodes: map[string]nodeLine{}}
	now, err1 := c.do("TIME")
	nodes, err2 := c.do("CLUSTER", "NODES")
	if err := errors.Join(err1, err2); err != nil {
		c.Close()
		return nil, err
	}
	first, _, _ := strings.Cut(strings.Join(now.Strings(), " "), " ")
	seconds, _ := strconv.ParseInt(first, 10, 64)
	for line := range strings.Lines(nodes.Text) {
		if f := strings.Fields(line); len(f) >= 8 {
			e := parseNodeLine(f, seconds)
			n.knownNodes[e.id] = e
			if strings.Contains(f[2], "myself") {
				n.self = e
			}
		}
	}
	return n, nil
}

// parseNodeLine parses the fields of a line. A connection counts only while the node at its other end answers, because one that is being made
// to an address that nobody has any more is "connected", too.
func parseNodeLine(f []string, now int64) nodeLine {
	at, _, _ := strings.Cut(f[1], ",") // the host name comes after it
	asked, _ := strconv.ParseInt(f[4], 10, 64)
	return nodeLine{
		id:        f[0],
		addr:      at,
		masterID:  strings.TrimPrefix(f[3], "-"),
		connected: f[7] == "connected" && (asked == 0 || now-asked/1000 <= 1),
		hasSlots:  len(f) > 8,
		failed:    slices.Contains(strings.Split(f[2], ","), "fail"),
	}
}

// admin returns the node at the address where it was reached. Each command has the client's timeout, so contexts are ignored.
func (n *clusterMember) admin() clusteradmin.Node {
	at := n.RemoteAddr().(*net.TCPAddr)
	_, busPort, _ := strings.Cut(n.self.addr, "@")
	send := func(_ context.Context, commands ...[]string) (replies []resp.Value, err error) {
		replies = make([]resp.Value, len(commands))
		for i, words := range commands {
			if replies[i], err = n.do(words...); err != nil {
				return nil, fmt.Errorf("%s: %s: %w", n.addr, strings.Join(words, " "), err)
			}
		}
		return replies, nil
	}
	return clusteradmin.Node{Host: at.IP.String(), Port: at.Port, BusPort: busPort, Version: version.Redis70, Send: send}
}

// distributeSlots distributes the slots over the masters, each with an epoch of its own, before the nodes know each other.
func distributeSlots(nodes []*clusterMember, masters int) error {
	for i, n := range nodes[:masters] {
		if n.self.hasSlots {
			continue
		}
		if err := n.admin().Prepare(context.Background(), i+1, clusteradmin.SlotsOfMaster(i, masters)); err != nil {
			return err
		}
	}
	return nil
}

// meetAll makes nodes meet that have no connection. Gossip would take seconds, and does not help if all nodes have moved. A node also
// learns its own address from the nodes that it meets.
func meetAll(nodes []*clusterMember) (missing error) {
	for _, n := range nodes {
		for _, o := range nodes {
			e := n.knownNodes[o.self.id]
			if n == o || e.connected && e.addr == o.self.addr {
				continue
			}
			if err := n.admin().Meet(context.Background(), o.admin()); err != nil {
				return err
			}
			if !e.connected {
				missing = cmp.Or(missing, fmt.Errorf("%s has no connection to %s", n.addr, o.addr))
			}
		}
	}
	return missing
}

// attachReplicas makes nodes without slots replicate a master: new nodes, and those that came back without their data.
func attachReplicas(nodes []*clusterMember) (missing error) {
	for _, n := range nodes {
		if n.self.masterID != "" || n.self.hasSlots {
			continue
		}
		missing = cmp.Or(missing, fmt.Errorf("%s is neither a master with slots nor a replica", n.addr))
		for _, o := range nodes {
			if o.shard == n.shard && o.self.hasSlots && n.knownNodes[o.self.id].connected {
				missing = cmp.Or(n.admin().Replicate(context.Background(), o.self.id), missing)
			}
		}
	}
	return missing
}

// checkAgreement returns an error unless every node considers the cluster complete.
func checkAgreement(nodes []*clusterMember) error {
	for _, n := range nodes {
		v, err := n.do("CLUSTER", "INFO")
		if err != nil {
			return fmt.Errorf("%s: %w", n.addr, err)
		}
		if !strings.Contains(v.Text, "cluster_state:ok") {
			return fmt.Errorf("%s: the cluster's state is not ok", n.addr)
		}
	}
	return nil
}

// forgetStaleNodes removes failed nodes that have no slots and are not among the planned ones, all of which must answer. A node that came back
// without its data has a new ID, and its old ID will never be seen again.
func forgetStaleNodes(nodes []*clusterMember) error {
	for _, n := range nodes {
		for _, e := range n.knownNodes {
			if !e.failed || e.hasSlots || slices.ContainsFunc(nodes, func(o *clusterMember) bool { return o.self.id == e.id }) {
				continue
			}
			if err := n.admin().Forget(context.Background(), e.id); err != nil {
				return err
			}
		}
	}
	return nil
}
