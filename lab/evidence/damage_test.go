package evidence_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/lab/evidence"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

var damageSeeds = flag.Int("damage-seeds", testset.Count(2, 8), "how often TestDamageNeverClears damages each input")

// damages are what happens to evidence on its way into a ticket.
var damages = []func(text string, random *rand.Rand) string{wrap, addPrefix, duplicate, redact}

func eachLine(text string, change func(line string) string) string {
	var out strings.Builder
	for line := range strings.Lines(text) {
		out.WriteString(change(strings.TrimSuffix(line, "\n")) + "\n")
	}
	return out.String()
}

func pick(random *rand.Rand, choices ...string) string { return choices[random.IntN(len(choices))] }

func wrap(text string, random *rand.Rand) string {
	width, atSpaces := 40+random.IntN(100), random.IntN(2) == 0
	return eachLine(text, func(line string) (done string) {
		for len(line) > width {
			end, next := width, width
			if space := strings.LastIndexByte(line[:width], ' '); atSpaces && space > 0 {
				end, next = space, space+1
			}
			done, line = done+line[:end]+"\n", line[next:]
		}
		return done + line
	})
}

func addPrefix(text string, random *rand.Rand) string {
	prefix := pick(random, "> ", "    ", "POD  | ", "[pod/POD/redis] ", "POD redis ", "2026-03-03T10:00:05.1Z stdout F ",
		"Mar  3 10:00:05 POD redis-server[7]: ", "POD.log:", "[POD] INFO ", "# ", "// ")
	prefix = strings.Replace(prefix, "POD", fmt.Sprint("pod-", random.IntN(1000)), 1)
	return eachLine(text, func(line string) string { return prefix + line })
}

func duplicate(text string, random *rand.Rand) string {
	if random.IntN(2) == 0 {
		return text + "\n" + text
	}
	return eachLine(text, func(line string) string { return line + "\n" + line })
}

func redact(text string, random *rand.Rand) string {
	private := pick(random, `\d+\.\d+\.\d+\.\d+`, `\b(10|127)\.0\.`, `[0-9a-f]{40}`, `mymaster|shop`, `\d\d \w{3} \d{4}`, `\d\d:\d\d:\d\d\.\d+`)
	return regexp.MustCompile(private).ReplaceAllString(text, pick(random, "x.x.x.x", "***", "<redacted>", "[REDACTED]", "xxx"))
}

func verdictOf(t *testing.T, input files) verdict.Verdict {
	var in evidence.Input
	for _, name := range slices.Sorted(maps.Keys(input)) {
		check(t, in.Add(name, strings.NewReader(expand(input[name]))))
	}
	report, err := in.Explain()
	if err != nil {
		return verdict.NotJudged
	}
	return report.Verdict
}

// failingInputs returns the faults, and each recorded incident and each of its nodes that has a finding.
func failingInputs(t *testing.T) map[string]files {
	inputs := map[string]files{}
	for name, c := range faults() {
		inputs[name] = c.input
	}
	paths, err := filepath.Glob("testdata/incidents/*.json.gz")
	check(t, err)
	for _, path := range paths {
		in, err := loadIncident(path)
		check(t, err)
		inputs[path] = files{}
		for _, n := range in.Nodes {
			inputs[path+" "+n.Name] = files{n.Name + ".log": n.Log}
			inputs[path][n.Name+".log"], inputs[path][n.Name+".conf"] = n.Log, n.Conf
		}
	}
	maps.DeleteFunc(inputs, func(_ string, input files) bool { return verdictOf(t, input) != verdict.Failed })
	return inputs
}

func TestDamageNeverClears(t *testing.T) {
	seeds := *damageSeeds
	if testing.Short() {
		seeds = 1
	}
	inputs, counts := failingInputs(t), map[verdict.Verdict]int{}
	for i, name := range slices.Sorted(maps.Keys(inputs)) {
		for seed := range seeds {
			random := rand.New(rand.NewPCG(uint64(seed), uint64(i)))
			input, chosen := maps.Clone(inputs[name]), random.Perm(len(damages))[:1+random.IntN(2)]
			for _, file := range slices.Sorted(maps.Keys(input)) {
				for _, d := range chosen {
					input[file] = damages[d](expand(input[file]), random)
				}
			}
			got := verdictOf(t, input)
			counts[got]++
			if got == verdict.Passed {
				t.Errorf("%s, seed %d: a good verdict after the damages %v: %.2000q", name, seed, chosen, input)
			}
		}
	}
	t.Logf("%d inputs: %v", len(inputs), counts)
	if counts[verdict.Failed] <= 2*counts[verdict.NotJudged] {
		t.Errorf("verdicts %v, want most findings to survive", counts)
	}
}
