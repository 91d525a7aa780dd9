package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"time"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/client/clusteradmin"
	"redislab/node/resp"
)

// do runs a command on a connection that no fault affects.
func (c *Case) do(n *lab.Node, command ...string) (resp.Value, error) {
	return c.doIn(n, 0, command...)
}

// doIn is do in a database.
func (c *Case) doIn(n *lab.Node, db int, command ...string) (resp.Value, error) {
	replies, err := clusteradmin.Node{Send: n.Part().Probe}.In(db).Send(c.aborted, command)
	if err != nil {
		return resp.Value{}, err
	}
	if err := replies[0].Err(); err != nil {
		return resp.Value{}, fmt.Errorf("%s refuses %s: %w", n.ID(), command[0], err)
	}
	return replies[0], nil
}

// later calls f when the operation returns, or after d.
func (h hit) later(d time.Duration, f func() error) {
	h.faults.Go(func() {
		<-h.applied // the operation may return while the fault is still being played
		select {
		case <-h.aborted.Done():
			return
		case <-h.returned:
		case <-time.After(d):
		}
		h.noteResult(f())
	})
}

func (h hit) refuseWrites() error {
	const setting = "min-replicas-to-write" // unlike maxmemory, it refuses all writes and evicts nothing
	m, err := h.findMaster()
	if err != nil {
		return err
	}
	was, err := h.do(m.Node, "CONFIG", "GET", setting)
	if err != nil {
		return err
	}
	h.later(h.settings.outage, func() error {
		h.lab.Parts().Fleet.Publish(m.ID(), view.EventRepaired, say.Textf("%s takes writes again", "%s 恢复接受写入", m.ID()), nil)
		_, err := h.do(m.Node, "CONFIG", "SET", setting, lists.Last(was.Strings()))
		return err
	})
	_, err = h.do(m.Node, "CONFIG", "SET", setting, strconv.Itoa(len(h.lab.Nodes())))
	return err
}

func (h hit) forgetScripts() error {
	m, err := h.findMaster()
	if err != nil {
		return err
	}
	_, err = h.do(cmp.Or(h.lab.Node(h.at.node), m.Node), "SCRIPT", "FLUSH")
	return err
}

func (h hit) restartMaster() error {
	m, err := h.secureMaster()
	if err != nil {
		return err
	}
	h.later(h.settings.timeLimit, h.awaitRecovery)
	if h.settings.inRealTime() {
		defer h.client.holdDials()() // for the client, the master is back at once
	}
	return errors.Join(m.Kill(), m.Restart(h.aborted))
}

func (h hit) killMaster() error { return h.takeMasterDown((*lab.Node).Kill) }

func (h hit) freezeMaster() error { return h.takeMasterDown((*lab.Node).Pause) }

func (h hit) killMasterWithReply() error {
	defer h.conn.Break() // it may lead to a replica
	return h.killMaster()
}

func (h hit) takeMasterDown(fault func(*lab.Node) error) error {
	m, err := h.secureMaster()
	if err != nil {
		return err
	}
	if err := fault(m.Node); err != nil {
		return err
	}
	if m.State() == view.StatePaused && m.isReplaceable {
		h.limitSilence(m.Kill)
	}
	h.reviveLater(m)
	return nil
}

// reviveLater brings a master back. One that can be replaced stays away until the operation has returned, since its
// return could cure a client that is stuck.
func (h hit) reviveLater(m master) {
	if !m.isReplaceable {
		h.later(h.settings.outage, func() error { return h.revive(m) })
		return
	}
	h.later(h.settings.timeLimit, func() error {
		if err := h.awaitSuccessor(); err != nil {
			return err
		}
		if m.State() == view.StatePaused { // it would acknowledge the commands that wait for it, and then lose them
			if err := m.Kill(); err != nil {
				return err
			}
		}
		return h.revive(m)
	})
}

func (h hit) revive(m master) error {
	if h.fault() == LoseWrites && len(h.lab.Nodes()) > 1 {
		if err := h.lab.Heal(); err != nil {
			return err
		}
	}
	if err := m.Repair(h.aborted); err != nil {
		return err
	}
	if err := h.gateways.sync(); err != nil {
		return err
	}
	return h.awaitRecovery()
}

// lossWindow is for how long a master takes writes that it will lose.
const lossWindow = 500 * time.Millisecond

// fsyncTime is enough for a node with appendfsync everysec to have its writes on disk.
const fsyncTime = 1200 * time.Millisecond

// prepare lets the set-up's writes reach the replicas and, if the fault cuts the power, the disk.
func (c *Case) prepare() {
	c.settle()
	if c.fault() == LoseWrites {
		time.Sleep(fsyncTime)
	}
}

func (h hit) loseWrites() error {
	m, err := h.secureMaster()
	if err != nil {
		return err
	}
	if len(h.lab.Nodes()) > 1 {
		if err := h.lab.Cut(m.ID(), "*", view.ReplicationLink); err != nil {
			return err
		}
	}
	h.later(lossWindow, func() error {
		if err := m.PowerOff(); err != nil {
			return errors.Join(err, h.revive(m))
		}
		h.reviveLater(m)
		return nil
	})
	return nil
}

// openSlot begins to move the command's slot to another master.
func (h hit) openSlot() (*lab.SlotMove, error) {
	slot := view.SlotOf(cmp.Or(h.at.key, h.strike.key)) // a client may wait for MULTI's reply before it names a key
	owner, err := h.lab.FindOwner(h.aborted, slot)
	if err != nil {
		return nil, err
	}
	target := lists.First(h.masters(), func(n *lab.Node) bool { return n != owner && n.Spec().Cluster })
	if target == nil {
		return nil, noOtherMaster
	}
	return h.lab.OpenSlot(h.aborted, slot, target.ID())
}

func (h hit) moveSlot() error {
	move, err := h.openSlot()
	if err != nil {
		return err
	}
	h.later(h.settings.timeLimit, h.awaitRecovery)
	_, err = move.Finish(h.aborted)
	return err
}

// migrateKey moves the key of a name in each database, of which a Valkey cluster may have several.
func (h hit) migrateKey(move *lab.SlotMove, key string) error {
	info, err := h.do(move.From, "INFO", "keyspace")
	if err != nil {
		return err
	}
	for _, db := range clusteradmin.ParseDatabases(info.Text) {
		number := strconv.Itoa(db.Number)
		migrate := []string{"MIGRATE", move.To.Host(), strconv.Itoa(move.To.Port()), key, number, "5000"}
		if move.To.Spec().Password() != "" {
			migrate = append(migrate, "AUTH", move.To.Spec().Password())
		}
		if _, err := h.doIn(move.From, db.Number, migrate...); err != nil {
			return err
		}
	}
	return nil
}

func (h hit) halfMoveSlot() error {
	move, err := h.openSlot()
	if err != nil {
		return err
	}
	if err := h.migrateKey(move, cmp.Or(h.at.key, h.strike.key)); err != nil {
		return err
	}
	h.later(h.settings.outage, func() error {
		if _, err := move.Finish(h.aborted); err != nil {
			return err
		}
		h.lab.Parts().Fleet.Publish("", view.EventRepaired, say.Textf("the slot has moved to %s", "槽已迁到 %s", move.To.ID()), nil)
		return h.awaitRecovery()
	})
	return nil
}
