package evidence_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/lab/evidence"
	"redislab/lab/twin"
	"redislab/node/testkit/testset"
)

var pastSeeds = flag.Int("past-seeds", testset.Count(3, 12), "how many pasts TestAPastChangesNothing gives each input")

// episode is trouble that has ended, as lines of a log. @M stands for the master.
type episode struct {
	isOfSentinel bool
	lines        string
}

var episodes = []episode{
	{true, "+tilt #tilt mode entered\n-tilt #tilt mode exited"},
	{true, "+sdown master @M\n-sdown master @M"},
	{true, "+sdown master shop 10.0.0.2 6379\n+odown master shop 10.0.0.2 6379 #quorum 2/2\n+switch-master shop 10.0.0.2 6379 10.0.0.1 6379\n" +
		"+sdown slave 10.0.0.2:6379 10.0.0.2 6379 @ @M\n-sdown slave 10.0.0.2:6379 10.0.0.2 6379 @ @M"},
	{true, "+sdown master @M\n+odown master @M #quorum 2/2\n+try-failover master @M\n-failover-abort-no-good-slave master @M\n-sdown master @M"},
	{true, "+slave slave 10.0.9.1:6379 10.0.9.1 6379 @ @M\n+sdown slave 10.0.9.1:6379 10.0.9.1 6379 @ @M\n+reset-master master @M"},
	{true, "+sentinel sentinel <f> 10.0.9.2 26379 @ @M\n+sdown sentinel <f> 10.0.9.2 26379 @ @M\n+reset-master master @M"},
	{true, strings.Repeat("+sdown slave 10.0.0.2:6379 10.0.0.2 6379 @ @M\n-sdown slave 10.0.0.2:6379 10.0.0.2 6379 @ @M\n", 3)},
	{true, "+monitor master staging 10.0.9.3 6379 quorum 2\n+sdown master staging 10.0.9.3 6379\n-monitor master staging 10.0.9.3 6379"},
	{true, "Failed to resolve hostname 'cache'"},
	{true, "WARNING: Sentinel was not able to save the new configuration on disk!!!\nSentinel new configuration saved on disk"},
	{false, "Error writing to the AOF file: No space left on device\nAOF write error looks solved, Redis can write again."},
	{false, "Can't save in background: fork: Cannot allocate memory\nBackground saving terminated with success"},
	{false, "Asynchronous AOF fsync is taking too long (disk is busy?)."},
	{false, "Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to Redis."},
	{false, "Client id=4 addr=10.0.0.2:5 name= flags=S db=0 closed for overcoming of output buffer limits."},
	{false, "Client id=4 addr=10.0.8.8:5 name= flags=P db=0 closed for overcoming of output buffer limits."},
	{false, "Slow script detected: still in execution after 5000 milliseconds.\nLua script killed by user with SCRIPT KILL."},
	{false, "Partial resynchronization not accepted: Requested offset for second ID was 900000, but I can reply up to 100"},
	{false, "Gremlins have failed to eat the disk"},
}

var oldCounters = []string{"errorstat_WRONGTYPE:count=12", "errorstat_WRONGPASS:count=3", "errorstat_NOAUTH:count=7", "errorstat_NOPERM:count=2",
	"errorstat_CROSSSLOT:count=5", "errorstat_EXECABORT:count=1", "errorstat_BUSY:count=40", "evicted_keys:900", "rejected_connections:4"}

var repliedPattern = regexp.MustCompile(`^prod/(10\.0\.0\.\d):(2?6379)`)

// addPast adds old counters to the replies of an input, and logs of the weeks before.
func addPast(input files, random *rand.Rand) files {
	input = maps.Clone(input)
	at := time.Date(2026, 2, 1, 0, 0, 0, 0, time.UTC)
	for _, name := range slices.Sorted(maps.Keys(input)) {
		m := repliedPattern.FindStringSubmatch(name)
		if m == nil {
			continue
		}
		isSentinel, role, pid := m[2] == "26379", "S", 1000+random.IntN(1e6)
		if isSentinel {
			role = "X"
		} else if strings.Contains(input[name], "role:master") {
			role = "M"
		}
		more := fmt.Sprintf("> INFO\nprocess_id:%d\n", pid)
		for _, i := range random.Perm(len(oldCounters))[:random.IntN(4)] {
			more += oldCounters[i] + "\n"
		}
		input[name] = strings.Replace(input[name], "> INFO\n", more, 1)
		for range random.IntN(4) {
			e := episodes[random.IntN(len(episodes))]
			at = at.Add(time.Duration(1+random.IntN(20)) * time.Hour)
			for line := range strings.Lines(e.lines) {
				if at = at.Add(time.Second); e.isOfSentinel == isSentinel {
					input["logs/"+name] += fmt.Sprintf("%d:%s %s # %s\n", pid, role, at.Format("02 Jan 2006 15:04:05.000"), strings.TrimSpace(line))
				}
			}
		}
	}
	return input
}

// present returns what a report says about now, and the twin that it gives.
func present(r *evidence.Report) []string {
	lines := []string{r.Verdict.String(), r.Summary.Writes.En, r.Summary.Master.En}
	for _, f := range slices.Concat(r.Findings, r.Unknowns) {
		if f.Tense.IsCurrent() {
			lines = append(lines, fmt.Sprint(f.Kind, " ", f.Tense, " ", f.Cause, " ", f.Text, " ", f.Steps))
		}
	}
	tw, err := twin.Build(r, twin.Options{Anonymize: true})
	if err != nil {
		return append(lines, err.Error())
	}
	for _, n := range tw.Nodes {
		lines = append(lines, fmt.Sprintf("%+v", *n))
	}
	return append(lines, fmt.Sprint("whole: ", tw.IsWhole()))
}

func without(lines, others []string) []string {
	return slices.DeleteFunc(slices.Clone(lines), func(line string) bool { return slices.Contains(others, line) })
}

func TestAPastChangesNothing(t *testing.T) {
	inputs, added := lived(), 0
	for i, name := range slices.Sorted(maps.Keys(inputs)) {
		r := explain(t, inputs[name].input)
		want := present(r)
		for seed := range *pastSeeds {
			input := addPast(inputs[name].input, rand.New(rand.NewPCG(uint64(seed), uint64(i))))
			later := explain(t, input)
			added += len(later.Findings) - len(r.Findings)
			if got := present(later); !slices.Equal(got, want) {
				t.Errorf("%s, seed %d: with a past, it adds %q and lacks %q", name, seed, without(got, want), without(want, got))
				break
			}
		}
	}
	if added < len(inputs)**pastSeeds {
		t.Errorf("the pasts gave only %d findings, want at least one for each", added)
	}
}

func TestRulesDontChangeTheState(t *testing.T) {
	inputs := failingInputs(t)
	for name, c := range lived() {
		inputs[name] = addPast(c.input, rand.New(rand.NewPCG(1, 1)))
	}
	for name, input := range inputs {
		for file, text := range input {
			input[file] = expand(text)
		}
		if !evidence.StateStaysTheSame(t, input) {
			t.Errorf("%s: the rules have changed the state", name)
		}
	}
}
