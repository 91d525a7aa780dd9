package lesson_test

import (
	"slices"
	"testing"
	"time"

	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page/lesson"
)

// Seeds for wander.
const savesMemory, savesFiles = 1, 2

// atStep takes a lesson to the learner's turn in a step. After body, the screen must lead on without going back.
func atStep(t *testing.T, id, step string, seed uint64, body func(*wanderer)) {
	wander(t, lessonByID(id), seed, func(w *wanderer) {
		w.takeSteps(step, func() {})
		w.followUntil(lesson.OffersLines)
		body(w)
		w.followUntil(lesson.OffersNext)
	})
}

func (w *wanderer) wantSoon(offer lesson.Offer, text string) {
	w.t.Helper()
	w.watch(2 * time.Second)
	got := w.m.Offer()
	if got != offer || !w.shows(w.m.View(), kit.T(text, text)) {
		w.failf("offer = %s, want %s with %q", got, offer, text)
	}
}

const attachNode2 = "redis-cli -p {port:node-2} replicaof {host:node-1} {port:node-1}"

func TestARepairOffersAllItsLines(t *testing.T) {
	atStep(t, documents.PSyncID, "start", savesMemory, func(w *wanderer) {
		w.typeLines(lines("restart node-1", "restart node-2", attachNode2)...)
		w.wantSoon(lesson.OffersRepair, "config rewrite")
	})
}

func TestARepairThatReturnsOffersItsRestToOwnClients(t *testing.T) {
	atStep(t, documents.PSyncID, "write", savesMemory, func(w *wanderer) {
		for range 2 {
			w.typeLines(kit.At("node-2", "replicaof no one"))
			w.must(w.session.Lab().Do(w.t.Context(), w.session.Expand(attachNode2)))
			w.watch(10 * time.Second)
		}
		w.wantSoon(lesson.OffersRepair, "config rewrite")
	})
}

func TestPasswordsAreNamedAndRepaired(t *testing.T) {
	steps := [][2]string{{documents.ReplicasID, "write"}, {documents.SentinelsID, "ask"}, {documents.ClusterID, "tags"}}
	for _, at := range steps[:testset.Count(1, len(steps))] {
		atStep(t, at[0], at[1], savesMemory, func(w *wanderer) {
			for _, c := range []struct{ setting, want string }{
				{"requirepass secret", "node-2 asks for a password"},
				{"masterauth secret", "refuses its masterauth"},
				{"masteruser nobody masterauth secret", "refuses its masteruser"},
			} {
				w.typeLines(kit.At("node-2", "config set "+c.setting), kit.At("node-2", "config rewrite"))
				w.wantSoon(lesson.OffersRepair, c.want)
				w.followUntil(lesson.OffersLines)
			}
		})
	}
}

func TestAWorkingLoginNeedsNoRepair(t *testing.T) {
	atStep(t, documents.ReplicasID, "write", savesMemory, func(w *wanderer) {
		w.typeLines(kit.At("node-1", "acl setuser copier on >secret +@all"))
		w.typeLines(kit.At("node-2", "config set masteruser copier masterauth secret"))
		w.wantSoon(lesson.OffersLines, "set name king")
	})
}

func TestAKillIsOfferedAgain(t *testing.T) {
	for _, id := range []string{documents.SentinelsID, documents.ClusterID}[:testset.Count(1, 2)] {
		atStep(t, id, "kill", savesMemory, func(w *wanderer) {
			w.typeLines(kit.AtLab("stop node-1"))
			if w.m.PromptNode() == "node-1" {
				w.failf("the prompt stays on a node that is down")
			}
			w.typeLines(kit.AtLab("restart node-1"))
			w.wantSoon(lesson.OffersLines, "“kill node-1” was undone")
		})
	}
}

func TestContinueKeepsAnUnsavedReplicaOf(t *testing.T) {
	atStep(t, documents.PSyncID, "reconnect", savesFiles, func(w *wanderer) {
		w.leaveAndContinue()
		if !w.facts().isAttached("node-3") {
			w.failf("node-3 has lost its master")
		}
	})
}

func TestALineIsNotAppendedAgainAfterABreak(t *testing.T) {
	atStep(t, documents.SentinelsID, "start", savesMemory, func(w *wanderer) {
		w.typeLines(w.m.OpenLines()[0])
		w.leaveAndContinue()
	})
}

func TestARetryOffersAllLinesInOrder(t *testing.T) {
	testset.All.Only(t)
	atStep(t, documents.PSyncID, "long-break", savesMemory, func(w *wanderer) {
		w.typeLines(slices.Insert(w.m.OpenLines(), 1, kit.AtLab("restart node-2"))...)
		w.followUntil(lesson.OffersRetry)
		w.typeLines(kit.AtLab("stop node-2"))
	})
}

func TestASlotThatMigratesTooEarlyIsRepaired(t *testing.T) {
	testset.All.Only(t)
	atStep(t, documents.AssembleID, "migrate", savesMemory, func(w *wanderer) {
		w.typeLines(kit.At("node-2", "cluster setslot 9252 migrating {id:node-3}"))
		w.wantSoon(lesson.OffersRepair, "no key to move")
	})
}

func TestAMasterThatRestartsBehindACutIsRepaired(t *testing.T) {
	testset.All.Only(t)
	atStep(t, documents.ArrangeID, "lag", savesMemory, func(w *wanderer) {
		w.typeLines(lines("cut node-1 node-3 replication", "kill node-1")...)
	})
}

func TestAKillOfTwoNodesGoesOnWithOneDown(t *testing.T) {
	testset.All.Only(t)
	for _, c := range []struct{ id, step, node string }{
		{documents.SlotsAndSettingsID, "shard", "{val:lost-replica}"},
		{documents.DeployID, "majority", "sentinel-3"},
		{documents.OperateID, "two-masters", "{val:first-victim}"},
	} {
		atStep(t, c.id, c.step, savesMemory, func(w *wanderer) {
			w.mayGoBack = true
			w.typeLines(kit.AtLab("kill " + c.node))
		})
	}
}
