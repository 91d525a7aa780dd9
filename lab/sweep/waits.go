package sweep

import (
	"fmt"
	"strconv"
	"time"

	"redislab/lab"
	"redislab/lab/internal/clients/idle"
	"redislab/lab/internal/clients/tap"
	"redislab/lab/view"
)

// letOthersRun returns when all other goroutines wait. Only then does simulated time pass.
func (c *Case) letOthersRun() {
	if c.settings.inRealTime() {
		c.watcher.Wait()
	} else {
		time.Sleep(time.Nanosecond)
	}
}

// awaitEarlierReplies lets the earlier commands of a pipeline run.
func (c *Case) awaitEarlierReplies(conn *tap.Conn) {
	if c.settings.inRealTime() {
		idle.WaitForReplies(conn)
	} else {
		c.letOthersRun()
	}
}

// settle waits for what takes no simulated time: the clients' work, and replication over healthy links.
func (c *Case) settle() {
	c.letOthersRun()
	if c.settings.inRealTime() && len(c.lab.Faults()) == 0 {
		_ = c.awaitReplicas() // the test may have stopped replication on purpose
	}
}

// maxRealSyncTime allows for a busy machine.
const maxRealSyncTime = 20 * time.Second

// awaitReplicas waits until the connected replicas have what their masters have now. It asks the nodes itself, since on
// a busy machine a view may have old answers.
func (c *Case) awaitReplicas() error {
	if len(c.lab.Nodes()) == 1 {
		return nil
	}
	v := c.lab.View(c.aborted)
	for _, n := range v.Nodes {
		head := v.Node(masterOf(v, n.ID))
		isConnected := n.Role == view.Replica && n.LinkStatus == "up"
		if isConnected && n.State == view.StateUp && head.State == view.StateUp {
			if err := c.awaitReplica(c.lab.Node(n.ID), c.lab.Node(head.ID)); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *Case) awaitReplica(replica, master *lab.Node) error {
	goal, err := c.offsetOf(master)
	if err != nil {
		return err
	}
	for began := time.Now(); time.Since(began) < maxRealSyncTime; time.Sleep(time.Millisecond + time.Since(began)/8) {
		offset, err := c.offsetOf(replica)
		if err != nil || offset >= goal {
			return err
		}
	}
	return fmt.Errorf("after %s, %s is still behind %s", maxRealSyncTime, replica.ID(), master.ID())
}

func (c *Case) offsetOf(n *lab.Node) (int64, error) {
	info, err := c.do(n, "INFO", "replication")
	if err != nil { // a sentinel closes a node's connections when it changes its role
		info, err = c.do(n, "INFO", "replication")
	}
	if err != nil {
		return 0, err
	}
	return strconv.ParseInt(view.ParseInfo(info.Text)["master_repl_offset"], 10, 64)
}

// minRealWait is the shortest time for which a goroutine counts as waiting in real time.
const minRealWait = 2 * time.Millisecond

// isWaiting reports whether the goroutine that closes done sleeps or blocks before it does so.
func (c *Case) isWaiting(done <-chan struct{}) bool {
	c.letOthersRun()
	if c.settings.inRealTime() {
		time.Sleep(minRealWait)
	}
	return !isClosed(done)
}

func isClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

// awaitRivalStart starts the rival. If that is a child process, it waits for its first command, since a slow start must
// not pass for blocking.
func (h hit) awaitRivalStart() {
	if !h.calm.hasOtherChild {
		h.rival()
		return
	}
	before, limit := h.watcher.CommandsExcept(ClientName), time.Now().Add(5*h.calm.rivalTook)
	for !isClosed(h.rival()) && h.watcher.CommandsExcept(ClientName) == before && time.Now().Before(limit) {
		time.Sleep(time.Millisecond)
	}
}

// maxExitTime is how long an operation may take to notice that its client is dead.
const maxExitTime = 10 * time.Second

// awaitExit keeps an aborted operation from outliving its test, as far as it can.
func awaitExit(done <-chan struct{}) {
	select {
	case <-done:
	case <-time.After(maxExitTime):
	}
}
