package explain_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/lab/evidence"
	"redislab/lab/say"
	"redislab/tui/internal/page/explain"
	"redislab/tui/internal/testkit/golden"
	"redislab/tui/internal/ui/widget"
)

// recordedFiles returns files that Redis 7.0 wrote. Under sentinel, the master is killed and comes back; then two sentinels die, and the new
// master is shut down. Under cluster, a master is killed, comes back and takes its slots back with CLUSTER FAILOVER.
func recordedFiles(t testing.TB, pattern string) map[string]string {
	paths, _ := filepath.Glob(filepath.Join("testdata", pattern)) // the pattern is valid
	files := map[string]string{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Base(path)] = string(text)
	}
	return files
}

func reportOf(t testing.TB, files map[string]string) *evidence.Report {
	var in evidence.Input
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := in.Add(name, strings.NewReader(files[name])); err != nil {
			t.Fatal(err)
		}
	}
	report, err := in.Explain()
	if err != nil {
		t.Fatal(err)
	}
	return report
}

func stepperOf(r *evidence.Report, lang say.Lang, width, height int) *explain.Stepper {
	s := explain.NewStepper(r, golden.PlainTheme(), lang)
	s.Update(tea.WindowSizeMsg{Width: width, Height: height})
	return s
}

// pressInStepper sends keys in one message, as they arrive when they are typed fast. It reports whether the screen quits.
func pressInStepper(s *explain.Stepper, keys string) bool {
	_, cmd := s.Update(tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune(keys)})
	return cmd != nil
}

// stepTo goes forward to the next event whose line has a text.
func stepTo(t *testing.T, s *explain.Stepper, text string) {
	t.Helper()
	for range 200 {
		if strings.Contains(s.View(), text) {
			return
		}
		pressInStepper(s, "l")
	}
	t.Fatalf("no screen has %q", text)
}

// bigCluster returns the logs and the nodes of a cluster of 60 in which one shard after another fails over, each time with 62 events.
func bigCluster(failovers int) map[string]string {
	id := func(n int) string { return fmt.Sprintf("%08x%032x", 0xabc00000+n, n) }
	logs, at := make([]strings.Builder, 60), time.Date(2026, 3, 3, 10, 0, 0, 0, time.UTC)
	write := func(n int, role, text string) {
		at = at.Add(7 * time.Millisecond)
		fmt.Fprintf(&logs[n], "1:%s %s * %s\n", role, at.Format("02 Jan 2006 15:04:05.000"), text)
	}
	roles := slices.Concat(slices.Repeat([]string{"M"}, 30), slices.Repeat([]string{"S"}, 30))
	for n, role := range roles {
		if write(n, role, "Node configuration loaded, I'm "+id(n)); role == "S" {
			write(n, role, fmt.Sprintf("Connecting to MASTER 10.0.0.%d:6379", n-29))
			write(n, role, "MASTER <-> REPLICA sync: Finished with success")
		}
	}
	for k := range failovers {
		old, next := k%60, (k+30)%60
		at = at.Add(61 * time.Second)
		for n, role := range roles {
			if n != old {
				write(n, role, "Marking node "+id(old)+" as failing (quorum reached).")
			}
		}
		write(next, "S", "Start of election delayed for 600 milliseconds (rank #0, offset 1).")
		write(next, "S", "Failover election won: I'm the new master.")
		write(old, "M", "Configuration change detected. Reconfiguring myself as a replica of "+id(next))
		roles[old], roles[next] = "S", "M"
	}
	files := map[string]string{}
	for n, role := range roles {
		files[fmt.Sprintf("db-%02d.log", n+1)] = logs[n].String()
		state := "slave " + id((n+30)%60) + " 0 0 1 connected"
		if role == "M" {
			state = fmt.Sprintf("master - 0 0 1 connected %d-%d", n%30*16384/30, (n%30+1)*16384/30-1)
		}
		if n == 0 {
			state = "myself," + state
		}
		files["nodes.txt"] += fmt.Sprintf("%s 10.0.0.%d:6379@16379 %s\n", id(n), n+1, state)
	}
	return files
}

// manyReplicas returns a sentinel's log about a master with 58 replicas.
func manyReplicas() map[string]string {
	const head = "1:X 03 Mar 2026 10:00:01.000 # "
	log := ""
	for n := 2; n < 60; n++ {
		log += fmt.Sprintf(head+"+slave slave 10.0.0.%d:6379 10.0.0.%[1]d 6379 @ shop 10.0.0.1 6379\n", n)
	}
	return map[string]string{"s1.log": log + head + "+sdown master shop 10.0.0.1 6379\n" + head + "+odown master shop 10.0.0.1 6379 #quorum 1/1\n" +
		head + "+elected-leader master shop 10.0.0.1 6379\n" + head + "+selected-slave slave 10.0.0.59:6379 10.0.0.59 6379 @ shop 10.0.0.1 6379\n"}
}

func TestStepScreens(t *testing.T) {
	sentinel, cluster := recordedFiles(t, "sentinel/*"), recordedFiles(t, "cluster/*")
	for _, c := range []struct {
		name          string
		files         map[string]string
		lang          say.Lang
		width, height int
		until, keys   string
	}{
		{"vote", sentinel, say.En, 80, 24, "watch-2 gives its only vote", ""},
		{"switch", sentinel, say.En, 120, 40, "+switch-master", ""},
		{"blocked", sentinel, say.Zh, 80, 24, "", "Gh"},
		{"end", sentinel, say.En, 80, 24, "", "Ge"},
		{"findings", sentinel, say.En, 80, 24, "", "f"},
		{"help", sentinel, say.En, 80, 24, "", "?"},
		{"one-log", recordedFiles(t, "sentinel/watch-1.log"), say.En, 80, 24, "+switch-master", ""},
		{"cluster-vote", cluster, say.En, 80, 24, "auth granted", ""},
		{"cluster-won", cluster, say.Zh, 120, 40, "election won", ""},
		{"cluster-one-log", recordedFiles(t, "cluster/*[2s].*"), say.En, 80, 24, "auth granted", ""},
		{"no-events", recordedFiles(t, "cluster/nodes.txt"), say.En, 80, 24, "", ""},
		{"cluster-60", bigCluster(20), say.En, 80, 24, "", "Gp" + strings.Repeat("l", 59)},
		{"cluster-60", bigCluster(20), say.En, 120, 40, "", "Gp" + strings.Repeat("l", 60)},
		{"replicas-60", manyReplicas(), say.En, 80, 24, "+selected-slave", ""},
	} {
		s := stepperOf(reportOf(t, c.files), c.lang, c.width, c.height)
		if stepTo(t, s, c.until); c.keys != "" {
			pressInStepper(s, c.keys)
		}
		golden.CompareScreen(t, fmt.Sprintf("step-%s-%s-%dx%d", c.name, c.lang, c.width, c.height), s.View(), c.width, c.height)
	}
}

func TestStepKeys(t *testing.T) {
	s := stepperOf(reportOf(t, recordedFiles(t, "sentinel/*")), say.En, 80, 24)
	for _, c := range [][2]string{
		{"p", "No failover begins before"}, {"n", "Failover 2/2"}, {"n", "No failover begins after"}, {"p", "Failover 1/2"}, {"e", "Timeline"},
		{"gh", "event 1 of"}, {"ll", "event 3 of"}, {"Gl", "end of the evidence"}, {"f", "[not-agreed]"}, {"q", "end of the evidence"}, {"L", "材料结束"},
	} {
		if quits := pressInStepper(s, c[0]); quits || !strings.Contains(s.View(), c[1]) {
			t.Fatalf("after %q, quits = %v and the screen is\n%s\nwant %q", c[0], quits, s.View(), c[1])
		}
	}
	if !pressInStepper(s, "q") {
		t.Error("q doesn't quit")
	}
}

func TestStepTellsLongHostNamesApart(t *testing.T) {
	const domain = ".redis-headless.production.svc.cluster.local"
	log := "1:X 03 Mar 2026 10:00:01.000 # +switch-master shop db-0" + domain + " 6379 db-1" + domain + " 6379"
	screen := stepperOf(reportOf(t, map[string]string{"s1.log": log}), say.En, 80, 24).View()
	if titles := strings.Split(screen, "\n")[1]; !strings.Contains(titles, "db-0.") || !strings.Contains(titles, "db-1.") {
		t.Errorf("the boxes don't name db-0 and db-1:\n%s", screen)
	}
}

// eachScreen calls check with the screen of every moment, of the findings, and of terminals that are too small.
func eachScreen(t *testing.T, r *evidence.Report, check func(screen string)) {
	s := stepperOf(r, say.En, 80, 24)
	pressInStepper(s, "g")
	for range len(r.Timeline) + 1 {
		screen := s.View()
		for _, line := range strings.Split(screen, "\n") {
			if widget.Width(line) != 80 {
				t.Fatalf("a line has %d cells, want 80:\n%s", widget.Width(line), screen)
			}
		}
		check(screen)
		pressInStepper(s, "l")
	}
	pressInStepper(s, "f")
	for _, size := range []tea.WindowSizeMsg{{Width: 80, Height: 24}, {Width: 5, Height: 2}, {}} {
		s.Update(size)
		check(s.View())
	}
}

func TestStepAnonymized(t *testing.T) {
	for _, pattern := range []string{"sentinel/*", "cluster/*"} {
		files := recordedFiles(t, pattern)
		for name, text := range files {
			files[name] = strings.ReplaceAll(text, "127.0.0.1", "10.9.8.7")
		}
		report := reportOf(t, files)
		private := `10\.9|shop|redis-[abc]|watch-|db-`
		for _, n := range report.Nodes {
			for _, id := range n.IDs {
				private += "|" + id[:8]
			}
		}
		report.Anonymize()
		re, masters := regexp.MustCompile(private), 0
		eachScreen(t, report, func(screen string) {
			if masters += strings.Count(screen, "promoted"); re.MatchString(screen) {
				t.Fatalf("the screen has %q:\n%s", re.FindString(screen), screen)
			}
		})
		if masters == 0 {
			t.Errorf("%s: no screen shows a promotion", pattern)
		}
	}
}

func TestStepShowsNoControlCharacters(t *testing.T) {
	const name, head = "店\x1b]0;x\a\u009b2J\u202e\x1b[31m", "1:X 03 Mar 2026 10:00:01.000 # "
	log := head + "+sdown master shop 10.0.0.1 6379 " + name + "\n" + head + "+sdown master 店\x1bc 主机\x1b(0 6379\n" + head + "+vote-for-leader " + name + "\n" +
		head + "-failover-abort-no-good-slave master shop 10.0.0.1 6379 " + name
	control := regexp.MustCompile(`[\x00-\x09\x0b-\x1f\x7f-\x{9f}\p{Cf}]`)
	eachScreen(t, reportOf(t, map[string]string{strings.Repeat(name, 9) + ".log": log}), func(screen string) {
		if control.MatchString(screen) {
			t.Fatalf("the screen has %q:\n%q", control.FindString(screen), screen)
		}
	})
}

// BenchmarkStep measures a key and its screen, with 60 nodes and nearly as many events as a report keeps.
func BenchmarkStep(b *testing.B) {
	report := reportOf(b, bigCluster(960))
	b.Run("open", func(b *testing.B) {
		for b.Loop() {
			stepperOf(report, say.En, 120, 40)
		}
	})
	b.Run("key", func(b *testing.B) {
		s := stepperOf(report, say.En, 120, 40)
		pressInStepper(s, "G")
		for b.Loop() {
			pressInStepper(s, "h")
			s.View()
		}
		b.ReportMetric(float64(len(report.Timeline)), "events")
	})
}
