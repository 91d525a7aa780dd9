package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"

	"redislab/node/engine/config"
)

const (
	// handOverTimeout allows two attempts if cluster-node-timeout is 5 seconds. A container's grace period must be longer.
	handOverTimeout = 40 * time.Second

	// manualFailoverTimeout is how long Redis tries to carry out CLUSTER FAILOVER. The master's writes are paused meanwhile.
	manualFailoverTimeout = 5 * time.Second

	// handoverTurnChannel has a subscriber on each master that is handing over, or is about to. Nothing is published on it.
	handoverTurnChannel = "redislab:hand-over"
)

// handOver has a replica take over from the cluster master that was started with the same arguments, so that the master can stop without
// an outage. It returns the exit status, which is 0 also if there is nothing to do.
func handOver(args []string) int {
	set, err := localServerConfig(args)
	if err != nil {
		return printStartError(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), handOverTimeout)
	defer cancel()
	outcome, err := newHandover(set).run(ctx)
	if err != nil {
		fmt.Fprintln(os.Stderr, "handing over:", err)
		return 1
	}
	fmt.Println(outcome)
	return 0
}

// handover is the state of handOver between its steps.
type handover struct {
	masterAddr string // the master's address
	dial       func(addr string) (*client, error)

	// A replica that has lost an election starts no other one for this long. Asking it earlier would only pause the writes again.
	electionRetryDelay time.Duration

	failoverAcceptedAt time.Time // when a replica last accepted CLUSTER FAILOVER
	turnSubscription   *client   // subscribed to handoverTurnChannel; nil while this master doesn't claim the turn
}

func newHandover(set *config.Set) *handover {
	timeout := time.Duration(set.Int("cluster-node-timeout")) * time.Millisecond
	return &handover{
		masterAddr:         localAddress(set),
		dial:               func(addr string) (*client, error) { return login(set, addr) },
		electionRetryDelay: 4 * max(timeout, time.Second),
	}
}

// run takes steps until there is an outcome. If ctx ends first, it returns what it was waiting for.
func (h *handover) run(ctx context.Context) (outcome string, err error) {
	if outcome, err := h.checkServer(); outcome != "" || err != nil {
		return outcome, err
	}
	defer h.yieldTurn()
	err = retry(ctx, func() (err error) {
		outcome, err = h.step(time.Now())
		return err
	})
	if err != nil {
		return "", fmt.Errorf("gave up: %w", err)
	}
	return outcome, nil
}

func nothingToHandOver(why string) string { return "Nothing to do: " + why + "." }

// isDialError reports whether err means that nobody accepted the connection.
func isDialError(err error) bool {
	var failed *net.OpError
	return errors.As(err, &failed) && failed.Op == "dial"
}

// checkServer returns an outcome unless the server is a running node of a cluster, and an error if it can't tell.
func (h *handover) checkServer() (outcome string, err error) {
	c, err := h.dial(h.masterAddr)
	if isDialError(err) {
		return nothingToHandOver("no server listens at " + h.masterAddr), nil
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", h.masterAddr, err)
	}
	defer c.Close()
	info, err := c.do("INFO")
	switch {
	case err != nil:
		return "", fmt.Errorf("%s: %w", h.masterAddr, err)
	case !strings.Contains(info.Text, "\ncluster_enabled:1"):
		return nothingToHandOver("this server is not a node of a cluster"), nil
	case strings.Contains(info.Text, "\nloading:1"):
		return nothingToHandOver("this node is still loading its data"), nil
	}
	return "", nil
}

// step does what can be done now. It returns the outcome, or an error that says what the hand-over is waiting for.
func (h *handover) step(now time.Time) (outcome string, err error) {
	me, err := h.fetchClusterView(h.masterAddr)
	if err != nil {
		h.yieldTurn()
		return "", fmt.Errorf("%s: %w", h.masterAddr, err)
	}
	defer me.Close()
	switch {
	case me.self.masterID != "" && h.failoverAcceptedAt.IsZero():
		return nothingToHandOver("this node is a replica"), nil
	case me.self.masterID != "":
		h.yieldTurn()
		if err := h.checkOthersAgree(me); err != nil {
			return "", err
		}
		return "Handed over to " + clientAddress(me.knownNodes[me.self.masterID]) + ".", nil
	case !me.self.hasSlots:
		return nothingToHandOver("this master has no slots"), nil
	case now.Before(h.failoverAcceptedAt.Add(manualFailoverTimeout)):
		return "", errors.New("the replica has not taken over yet")
	}
	replica, outcome, err := h.bestReplica(me)
	if replica == nil {
		h.yieldTurn()
		return outcome, err
	}
	defer replica.Close()
	return "", h.maybeRequestFailover(me, replica, now)
}

// maybeRequestFailover asks the replica to take over if it is time for that. It returns what the hand-over is waiting for then.
func (h *handover) maybeRequestFailover(me *clusterMember, replica *client, now time.Time) error {
	if now.Before(h.failoverAcceptedAt.Add(manualFailoverTimeout + h.electionRetryDelay)) {
		h.yieldTurn()
		return errors.New("the replica did not take over; its log says why")
	}
	if err := h.takeTurn(me); err != nil {
		return err
	}
	if _, err := replica.do("CLUSTER", "FAILOVER"); err != nil {
		h.yieldTurn()
		return fmt.Errorf("%s: CLUSTER FAILOVER: %w", replica.RemoteAddr(), err)
	}
	h.failoverAcceptedAt = now
	return errors.New("the replica has not taken over yet")
}

// fetchClusterView connects to a node and returns what it knows of the cluster.
func (h *handover) fetchClusterView(addr string) (*clusterMember, error) {
	return clusterPlan{dial: h.dial}.queryNode(addr, 0)
}

// clientAddress returns a node's HOST:PORT. CLUSTER NODES writes IPv6 addresses without brackets.
func clientAddress(e nodeLine) string {
	addr, _, _ := strings.Cut(e.addr, "@")
	colon := strings.LastIndexByte(addr, ':')
	return net.JoinHostPort(addr[:max(colon, 0)], addr[colon+1:])
}

// bestReplica connects to the replica that is in sync and has the most data. If there is none, it returns an error while one is worth
// waiting for, and else the outcome.
func (h *handover) bestReplica(me *clusterMember) (best *client, outcome string, err error) {
	replicas, err := me.do("CLUSTER", "REPLICAS", me.self.id)
	if err != nil {
		return nil, "", err
	}
	most := int64(-1)
	for _, line := range replicas.Strings() {
		f := strings.Fields(line)
		if len(f) < 8 || strings.Contains(f[2], "fail") { // fail, fail? and nofailover
			continue
		}
		addr := clientAddress(parseNodeLine(f, 0))
		c, offset, problem := h.replicaOffset(addr)
		switch {
		case isDialError(problem): // it has stopped, as when the whole cluster is stopped
		case problem != nil:
			err = fmt.Errorf("%s: %w", addr, problem)
		case offset <= most:
			c.Close()
		default:
			if best != nil {
				best.Close()
			}
			best, most = c, offset
		}
	}
	switch {
	case best != nil:
		return best, "", nil
	case err != nil:
		return nil, "", err
	}
	return nil, nothingToHandOver("this master has no replica that can take over"), nil
}

// replicaOffset connects to a replica and returns how much of its master's data it has. It returns an error if the replica is not in sync.
func (h *handover) replicaOffset(addr string) (*client, int64, error) {
	c, err := h.dial(addr)
	if err != nil {
		return nil, 0, err
	}
	role, err := c.do("ROLE")
	if err == nil && (len(role.Items) != 5 || role.Items[3].Text != "connected") {
		err = errors.New("the replica is not in sync")
	}
	if err != nil {
		c.Close()
		return nil, 0, err
	}
	return c, role.Items[4].Int, nil
}

// takeTurn returns nil if no other master is handing over. Masters vote once in an epoch, so of the replicas that ask at the same moment
// one wins at most, and the other shards' writes stay paused for manualFailoverTimeout.
//
// Each master claims the turn before it looks for other claims, so two never both find none. The master with the higher ID gives way. A
// claim is a subscription, so it ends with this process.
func (h *handover) takeTurn(me *clusterMember) (busy error) {
	if h.turnSubscription == nil {
		c, err := h.dial(h.masterAddr)
		if err != nil {
			return err
		}
		h.turnSubscription = c
		_, _ = c.do("SUBSCRIBE", handoverTurnChannel) // if an ACL forbids it, elections may collide and are repeated
	}
	for _, e := range me.knownNodes {
		if e.id == me.self.id || !e.hasSlots || !e.connected || !h.claimsTurn(clientAddress(e)) {
			continue
		}
		busy = fmt.Errorf("%s is handing over", clientAddress(e))
		if e.id < me.self.id {
			h.yieldTurn()
			break
		}
	}
	return busy
}

// claimsTurn reports whether the master at addr answers and claims the turn.
func (h *handover) claimsTurn(addr string) bool {
	c, err := h.dial(addr)
	if err != nil {
		return false
	}
	defer c.Close()
	v, err := c.do("PUBSUB", "NUMSUB", handoverTurnChannel)
	return err == nil && len(v.Items) == 2 && v.Items[1].Int > 0
}

func (h *handover) yieldTurn() {
	if h.turnSubscription != nil {
		h.turnSubscription.Close()
		h.turnSubscription = nil
	}
}

// checkOthersAgree returns an error while a node that answers still takes this one for a master, and so might send clients here.
func (h *handover) checkOthersAgree(me *clusterMember) error {
	for _, e := range me.knownNodes {
		if e.id == me.self.id || !e.connected {
			continue
		}
		other, err := h.fetchClusterView(clientAddress(e))
		if err != nil {
			continue
		}
		other.Close()
		if seen, ok := other.knownNodes[me.self.id]; ok && seen.masterID == "" {
			return fmt.Errorf("%s still takes this node for a master", other.addr)
		}
	}
	return nil
}
