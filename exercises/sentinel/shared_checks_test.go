package sentinel

import (
	"testing"

	"redislab/exercises/internal/lessontest"
	"redislab/exercises/kit"
)

func TestDeadSentinelsAgreeOnNothing(t *testing.T) {
	lessontest.OnBench(t, majorityLesson(), func(_ *testing.T, b lessontest.Bench) {
		b.Holds(expectAllReportMaster(node1), node1)
		for _, s := range b.Lab.Sentinels() {
			b.At(kit.LabNode, "kill "+s.ID())
		}
		b.Fails(expectAllReportMaster(node1), "no sentinel runs")
		b.Fails(expectFailoverFinished(node1), "no sentinel runs")
	})
}
