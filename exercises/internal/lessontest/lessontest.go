// Package lessontest takes lessons in simulated time, and judges their checks and answers. Only tests import it.
// Each chapter has these two functions:
//
//	func TestMain(m *testing.M)    { lessontest.Main(m) }
//	func TestLessons(t *testing.T) { lessontest.Run(t, single.Lessons()) }
//
// Package exercises takes the same lessons in real time and on real Redis.
package lessontest

import (
	"net"
	"os"
	"testing"

	"github.com/redis/go-redis/v9/logging"
	"go.uber.org/goleak"

	"redislab/exercises/kit"
	"redislab/exercises/suite"
	"redislab/node/testkit/testset"
)

// Main runs a package's tests, and fails if a lesson leaves a goroutine behind.
func Main(m *testing.M) {
	testset.OneThreadIfQuick()
	logging.Disable() // lessons break connections on purpose
	// Otherwise a simulated lesson creates a channel in Go's resolver, and the next lesson crashes on it.
	_, _ = net.LookupHost("localhost")
	if !suite.IsSimulated() { // Docker's client keeps goroutines
		os.Exit(m.Run())
	}
	goleak.VerifyTestMain(testset.AwaitingProbes{M: m})
}

// Run lets the learner act in each lesson, on the backend that package suite chooses. In simulated time, it also judges
// the checks of each step, and the answers.
func Run(t *testing.T, lessons []kit.Exercise) {
	if !suite.IsSimulated() {
		suite.Run(t, lessons, nil)
		return
	}
	judge := kit.Judge(func(t *testing.T, ex kit.Exercise, rep kit.Report) {
		JudgeAssertions(t, ex, rep)
		judgeExceptions(t, ex, rep)
		judgeWording(t, ex, rep)
		judgeGoals(t, ex, rep)
		CheckAnswers(t, answersOf(rep)) // here, so that a wrong answer fails its own lesson
	})
	suite.Run(t, Sample(lessons), judge)
}

// Sample returns all lessons, or every eighth with -short. A short run looks for data races, and lessons share most of their
// code.
func Sample(all []kit.Exercise) (some []kit.Exercise) {
	if !testing.Short() {
		return all
	}
	for i := 0; i < len(all); i += 8 {
		some = append(some, all[i])
	}
	return some
}
