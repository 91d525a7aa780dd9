//go:build linux

package cli

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
)

// TestFullClass measures what a class of forty needs, and how soon the teacher's screen names the six who get stuck after a minute.
// REDISLAB_CLASS says for how long, at least three minutes:
//
//	REDISLAB_TESTS=all REDISLAB_CLASS=10m go test ./tui/internal/cli -run TestFullClass -timeout 0 -v
//
// The students sleep as people would, so this is a measurement and no part of make test.
func TestFullClass(t *testing.T) {
	lasting, _ := time.ParseDuration(os.Getenv("REDISLAB_CLASS"))
	if lasting <= 0 {
		testset.Release.Only(t)
		lasting = 3 * time.Minute
	}
	teacher, server, addr, dir := startTeacherScreen(t, "single\nreplication\nsentinel\ncluster\nclusterwork")
	enter := func(name, mode, lesson string) *student {
		store, _, err := state.Open(state.StudentDir(dir, name))
		if err == nil {
			err = store.SetSettings(state.Settings{Lang: "en", Mode: mode, Lesson: lesson})
		}
		if err != nil {
			t.Error(err)
		}
		return loginStudent(t, addr, name)
	}
	var all sync.WaitGroup
	began := time.Now()
	trouble, end := began.Add(time.Minute), began.Add(lasting)
	lessons := []string{"single/first-node", "replication/first-write", "sentinel/failover", "sentinel/old-master", "cluster/redirects", "clusterwork/failover"}
	waits := make([][]time.Duration, 34)
	for i := range waits {
		all.Go(func() { waits[i] = enter(fmt.Sprintf("good%d", i), "watch", lessons[i%len(lessons)]).takeLessons(end) })
	}
	ways := map[string][]string{ // the keys that get each student stuck
		"tries":  slices.Repeat([]string{"\r"}, 20),
		"typos":  {"sett k v\r", "ste k v\r", "set k\r"},
		"breaks": {"@lab kill node-1\r"},
		"clock":  {"/", "t", "p"},
		"dreams": nil,
		"drops":  nil,
	}
	for name, keys := range ways {
		all.Go(func() {
			s := enter(name, "do", "single/first-node")
			for ; time.Now().Before(trouble); time.Sleep(time.Second) {
				s.press("\x1b[B")
			}
			for _, key := range keys {
				s.press(key)
				time.Sleep(2 * time.Second)
			}
			if name == "drops" {
				_ = s.conn.Close()
			}
		})
	}
	named := teacher.stuckMarks(end)
	all.Wait()
	for _, name := range slices.Sorted(maps.Keys(named)) {
		t.Logf("%s: %q after %v", name, named[name].why, named[name].at.Sub(trouble).Round(time.Second))
	}
	for name := range ways {
		if after := named[name].at.Sub(trouble); after < 0 || after > time.Minute {
			t.Errorf("%s was not named within a minute", name)
		}
	}
	took, pid, sorted := time.Since(began), server.Process.Pid, slices.Sorted(slices.Values(slices.Concat(waits...)))
	if len(sorted) == 0 {
		t.Fatal("nobody got an answer")
	}
	t.Logf("%v: %.2f of a core, at most %s resident; %d keys, half of them answered within %v, 95%% within %v",
		took.Round(time.Second), cpuSeconds(t, pid)/took.Seconds(), peakMemory(t, pid), len(sorted), sorted[len(sorted)/2], sorted[len(sorted)*95/100])
	_, report, _ := runProgram(t, programCmd(t, "report", "--table", "class", dir))
	t.Log(report)
}

// goOnKeys are down, which selects an answer if a question is open, and enter.
const goOnKeys = "\x1b[B\r"

// takeLessons takes lessons like a quick reader. It opens the help now and then, and returns how long that took each time.
func (s *student) takeLessons(until time.Time) (waits []time.Duration) {
	for time.Now().Before(until) {
		time.Sleep(4*time.Second + rand.N(4*time.Second))
		s.mu.Lock()
		s.text.Reset()
		s.mu.Unlock()
		at := time.Now()
		s.press("\x1bOP") // f1
		if _, ok := s.tryWaitForText(i18n.HelpShowSymbolsHint.In(kit.En)); ok {
			waits = append(waits, time.Since(at))
		} else {
			s.t.Log("a key got no answer")
		}
		s.press("\r" + goOnKeys) // the first key closes the help
	}
	return waits
}

// stuckMark says when the teacher's screen first marked a student, and why.
type stuckMark struct {
	at  time.Time
	why string
}

// stuckMarks reads the teacher's screen and returns the students whom it marks.
func (p *terminal) stuckMarks(until time.Time) map[string]stuckMark {
	row, named := regexp.MustCompile(`[!?] (\w+) .*(?:online|offline|silent) +([\w' ]*\w)`), map[string]stuckMark{}
	for ; time.Now().Before(until); time.Sleep(200 * time.Millisecond) {
		p.mu.Lock()
		for _, m := range row.FindAllStringSubmatch(string(p.text.Next(p.text.Len())), -1) {
			if _, known := named[m[1]]; !known {
				named[m[1]] = stuckMark{time.Now(), m[2]}
			}
		}
		p.mu.Unlock()
	}
	return named
}

// cpuSeconds returns the processor time that a process has used.
func cpuSeconds(t *testing.T, pid int) float64 {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "stat"))
	if err != nil {
		t.Fatal(err)
	}
	f := strings.Fields(string(text[strings.LastIndexByte(string(text), ')')+1:]))
	user, _ := strconv.Atoi(f[11])
	system, _ := strconv.Atoi(f[12])
	return float64(user+system) / 100
}

// peakMemory returns the most memory that a process has used so far.
func peakMemory(t *testing.T, pid int) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "status"))
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "VmHWM:")
	line, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(line)
}
