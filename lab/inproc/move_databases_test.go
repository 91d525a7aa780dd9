package inproc_test

import (
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/say"
)

// wantKeyInDB1 checks that the master of the slot serves its key in database 1, and that no slot is open.
func (m *atomicMove) wantKeyInDB1() {
	m.t.Helper()
	m.must(m.l.WaitReady(m.t.Context()))
	owner := m.l.MasterOf(m.t, "b")
	if got, err := owner.Client(inDB1).Get(m.t.Context(), "{b}other").Result(); got != "v" {
		m.t.Errorf("%s: the key in database 1 = %q, %v; want v", owner.ID(), got, err)
	}
}

func TestMovesKeepAllDatabases(t *testing.T) {
	simulateAtomicMove(t, func(m *atomicMove) {
		moved, err := m.l.MoveSlots(m.t.Context(), lab.Move{To: m.target.ID(), Slots: []lab.Slots{{First: movedSlot, Last: movedSlot + 1}}})
		if err != nil || moved.Keys != movedKeys {
			m.t.Errorf("moved %+v, %v; want %d keys", moved, err, movedKeys)
		}
		m.wantKeyInDB1()
		for _, line := range []string{"open-slot 3300 node-1", "move-keys 3300 23", "close-slot 3300 " + m.target.ID()} {
			m.must(m.l.Do(m.t.Context(), line))
		}
		m.wantKeyInDB1()
		if size := m.do(m.target, "DBSIZE"); size != int64(movedKeys-1) {
			m.t.Errorf("DBSIZE = %v, want %d: the node's client must stay in database 0", size, movedKeys-1)
		}
	})
}

func TestHalfMovedSlotKeepsItsKeys(t *testing.T) {
	simulateAtomicMove(t, func(m *atomicMove) {
		ctx := m.t.Context()
		move, err := m.l.OpenSlot(ctx, movedSlot, m.target.ID())
		m.must(err)
		_, err = move.Keys(ctx, 1)
		m.must(err)
		_, moveErr := m.l.MoveSlots(ctx, lab.Move{To: "node-3", Slots: []lab.Slots{{First: movedSlot, Last: movedSlot}}})
		_, openErr := m.l.OpenSlot(ctx, movedSlot, "node-3")
		for i, err := range []error{moveErr, openErr, m.l.RemoveNode(ctx, m.source.ID()), m.l.RemoveNode(ctx, m.target.ID())} {
			if err == nil || !strings.Contains(err.Error(), "half moved") {
				m.t.Errorf("attempt %d: error = %v, want a refusal", i, err)
			}
		}
		m.must(move.Undo(ctx))
		m.wantKeyInDB1()
	})
}

func TestDelNodeRefusesMasterWithImportedKeys(t *testing.T) {
	simulateAtomicMove(t, func(m *atomicMove) {
		ctx := m.t.Context()
		_, err := m.l.AddNode(ctx, lab.NodeSpec{ID: "node-7", Cluster: true, Directives: m.source.Spec().Directives})
		m.must(err)
		m.must(m.l.WaitReady(ctx))
		m.must(m.l.Do(ctx, "open-slot 3300 node-7"))
		m.must(m.l.Do(ctx, "move-keys 3300 1"))
		if err := m.l.Do(ctx, "del-node node-7"); err == nil || !strings.Contains(err.Error(), "half moved") {
			m.t.Errorf("error = %v, want a refusal before the others forget the node", err)
		}
	})
}

func TestMoveRefusesTargetWithoutTheDatabase(t *testing.T) {
	simulateAtomicMove(t, func(m *atomicMove) {
		m.do(m.target, "ACL", "SETUSER", "default", "-select")
		for _, atomic := range []bool{false, true} {
			_, err := m.l.MoveSlots(m.t.Context(), lab.Move{To: m.target.ID(), Slots: []lab.Slots{{First: movedSlot, Last: movedSlot}}, Atomic: atomic})
			if err == nil || !strings.Contains(err.Error(), "database 1") || !strings.Contains(say.In(say.Zh, err), "1 号数据库") {
				m.t.Errorf("atomic %t: error = %v, want a refusal in both languages", atomic, err)
			}
		}
		m.wantKeyInDB1()
	})
}
