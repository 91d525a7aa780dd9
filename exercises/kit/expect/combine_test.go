package expect_test

import (
	"testing"
	"time"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

func TestAnswersNeedEvidence(t *testing.T) {
	lessontest.OnBench(t, kit.Exercise{Topology: lab.Single}, func(t *testing.T, b lessontest.Bench) {
		holds, fails := expect.NoKey("node-1", "a"), expect.Get("node-1", "a", "1")
		b.Answers(expect.Shown(expect.If(fails, "x"), expect.If(holds, "y"), expect.If(holds, "z")), "y")
		b.Answers(expect.Shown(expect.If(holds, "x").And(fails)), "")
		b.Answers(expect.Answer("other", expect.If(holds, "x")), "x")
		b.Answers(expect.Answer("other", expect.If(fails, "x")), "other")

		count := kit.Key[int]("count")
		count.Set(b.Run, 3)
		b.Answers(expect.AnswerByValue(count, func(n int) bool { return n > 2 }, "many", "few"), "many")

		b.At(kit.LabNode, "kill node-1") // silence rules out no choice
		b.Answers(expect.Answer("other", expect.If(holds, "x")), "")
	})
}

func TestCombinedChecks(t *testing.T) {
	lessontest.OnBench(t, kit.Exercise{Topology: lab.OneToOne}, func(t *testing.T, b lessontest.Bench) {
		b.At("node-1", "SET a 1")
		keeps, called := expect.Keeps("node-1", "a"), expect.Called("node-1", "del", 1)
		earlier := expect.ByVersion(version.Valkey80, keeps, called)
		later := expect.ByVersion(version.Redis70, keeps, called)
		both := expect.Both(expect.Up("node-1"), keeps)
		b.Do(later.Begin)
		b.Holds(earlier, "a: 1")
		b.Fails(later, "cmdstat_del is still 0")
		b.Holds(both, "PONG; a: 1")
		b.Lost(both, false)
		b.Holds(expect.EachNode(expect.Up), "2 of 2")
		b.Fails(expect.EachNode(func(n string) kit.Check { return expect.Role(n, "master") }), "node-2: role:slave")

		b.At("node-1", "DEL a")
		b.Fails(both, "the data is gone")
		b.Lost(both, true)
		b.Lost(earlier, true)
		b.Lost(later, false)
	})
}

func TestNoEventWatchesFromTheFault(t *testing.T) {
	lessontest.OnBench(t, kit.Exercise{Topology: lab.Single}, func(t *testing.T, b lessontest.Bench) {
		killed, started := expect.Kind(view.EventKilled, "node-1"), expect.Kind(view.EventStarted, "node-1")
		steps := []kit.Step{{}, {Checks: []kit.Check{expect.NoEvent("", "", 3*time.Second, 0, killed, started)}}}
		expect.MarkTurns(steps)
		staysDown := steps[1].Checks[0]
		staysUp := expect.LostAfter(expect.Up("node-1"), killed)
		b.At(kit.LabNode, "kill node-1", "restart node-1") // before the learner's turn
		b.Do(staysDown.Begin)
		b.Fails(staysDown, "has not happened")
		b.Lost(staysUp, false)

		b.At(kit.LabNode, "kill node-1")
		b.Lost(staysUp, true)
		b.Fails(staysDown, "the check watches for 3")
		b.Holds(staysDown, "nothing for 3")
		b.Lost(staysDown, false)

		b.At(kit.LabNode, "restart node-1")
		b.Fails(staysDown, "should not have happened")
		b.Lost(staysDown, true)
	})
}
