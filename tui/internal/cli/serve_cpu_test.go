//go:build linux

package cli

import (
	"flag"
	"fmt"
	"slices"
	"testing"
	"time"

	"redislab/node/testkit/testset"
	"redislab/tui/internal/saved/state"
)

var (
	classSize = flag.Int("class.size", 6, "the number of students in TestClassCPU")
	classTime = flag.Duration("class.for", 0, "how long the students of TestClassCPU stay at least")
)

// TestClassCPU measures the server's CPU time for fixed work: each student finishes one lesson, and stays on its last
// screen. It doesn't depend on how many keys a step takes, so it can compare releases:
//
//	make test-all PKG=./tui/internal/cli TESTFLAGS='-v -count=1 -run TestClassCPU -class.size 40 -class.for 3m'
func TestClassCPU(t *testing.T) {
	if *classTime == 0 {
		testset.Release.Only(t)
	}
	lessons := []string{
		"single/first-node", "replication/first-write", "sentinel/failover",
		"sentinel/old-master", "cluster/redirects", "clusterwork/failover",
	}
	_, server, addr, dir := startTeacherScreen(t, "single\nreplication\nsentinel\ncluster\nclusterwork")
	began := time.Now()
	var working []enrolledStudent
	for i := range *classSize {
		working = append(working, enrol(t, addr, dir, fmt.Sprint("student", i), lessons[i%len(lessons)]))
	}
	var workTime time.Duration
	const readingTime, timeout = 3 * time.Second, 10 * time.Minute
	for pace := time.Tick(readingTime); len(working) > 0 || time.Since(began) < *classTime; <-pace {
		working = slices.DeleteFunc(working, enrolledStudent.hasFinished)
		for _, s := range working {
			s.press("\x1b[B\r") // down selects an answer if a question is open
			workTime = time.Since(began)
		}
		if workTime > timeout {
			t.Fatalf("%d students haven't finished, one of them in %s", len(working), working[0].lesson)
		}
	}
	pid := server.Process.Pid
	t.Logf("%.1f s of CPU time in %v, at most %s resident; the last student finished after %v",
		cpuSeconds(t, pid), time.Since(began).Round(time.Second), peakMemory(t, pid), workTime.Round(time.Second))
}

// enrolledStudent is a student who takes one lesson in watch mode.
type enrolledStudent struct {
	*student
	dir, lesson string
}

func enrol(t *testing.T, addr, classDir, name, lesson string) enrolledStudent {
	dir := state.StudentDir(classDir, name)
	store, _, err := state.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	if err := store.SetSettings(state.Settings{Lang: "en", Mode: "watch", Lesson: lesson}); err != nil {
		t.Fatal(err)
	}
	return enrolledStudent{loginStudent(t, addr, name), dir, lesson}
}

func (s enrolledStudent) hasFinished() bool {
	return state.OpenInMemory(s.dir).Finished(s.lesson, "watch")
}
