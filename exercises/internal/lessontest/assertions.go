package lessontest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
)

// gap is what a step that changes something lacks.
type gap string

const (
	noGap         gap = ""
	noAssertion   gap = "no check asks a node about the outcome through go-redis"
	holdsUnsolved gap = "no go-redis assertion fails while the step is unsolved"
)

// exception is why a step may have a gap.
type exception struct {
	gap    gap
	reason string
}

// exceptions lists the steps that may have a gap, as "lesson/step".
var exceptions = map[string]exception{
	"distribution/modulo/others":    {noAssertion, "the lab only computes where keys would go, and sends no command"},
	"distribution/ring/one-point":   {noAssertion, "the lab only computes a ring, and sends no command"},
	"distribution/ring/many-points": {noAssertion, "the lab only computes rings, and sends no command"},
	"distribution/ring/slots":       {noAssertion, "the lab only computes three placements, and sends no command"},
	"bus/spread/thousands":          {noAssertion, "the thousands of nodes are a model, not servers"},
	"bus/pings/often":               {noAssertion, "the lab only counts the packets on the bus"},
	"bus/pings/about":               {noAssertion, "the lab only records a packet on the bus, and no command shows its gossip"},
	"cluster/gossip/ping":           {noAssertion, "the lab only records a packet on the bus, and no command shows its parts"},
	"sentinel/links/rhythm":         {noAssertion, "the lab only records when the sentinels send their messages"},
	"cluster/replicas/client":       {noAssertion, "the lab only reads, and another read would change the counts that the learner looks at"},
	"distribution/proxy/hop":        {noAssertion, "the lab only times reads"},
	"living/big-key/fields":         {noAssertion, "the lab only reads, and counts bytes on the wire, which go-redis hides"},

	"operations/health/reload":      {holdsUnsolved, "the step shows that DEBUG RELOAD leaves the run ID and the replica's link as they were"},
	"cluster/bus/blocked":           {holdsUnsolved, "the step shows that CLUSTER MEET has no effect without the bus"},
	"failures/silence/moment":       {holdsUnsolved, "the step shows that a short pause leaves no trace"},
	"failures/forced/politely":      {holdsUnsolved, "the step shows that the failover is abandoned, and the roles stay"},
	"versions/coordinated/majority": {holdsUnsolved, "the step shows that the failover is abandoned, and the roles stay"},
	"incidents/balancer/cure":       {holdsUnsolved, "the fault lasts seconds and then heals, so only events show that it no longer comes"},
}

// JudgeAssertions requires a go-redis assertion on the outcome of each step that changes something. The report must be of mode Do.
func JudgeAssertions(t *testing.T, ex kit.Exercise, rep kit.Report) {
	t.Helper()
	for i, s := range ex.Steps {
		if got := gapOf(s, rep.Steps[i]); got != noGap && got != exceptions[ex.ID+"/"+s.Name].gap {
			t.Errorf("%s: the step changes something, but %s", s.Name, got)
		}
	}
}

// judgeExceptions finds stale exceptions. It is for simulated time, where no check fails by chance.
func judgeExceptions(t *testing.T, ex kit.Exercise, rep kit.Report) {
	t.Helper()
	for i, s := range ex.Steps {
		if _, listed := exceptions[ex.ID+"/"+s.Name]; listed && gapOf(s, rep.Steps[i]) == noGap {
			t.Errorf("%s: the step has its assertion: remove the exception", s.Name)
		}
	}
}

func gapOf(s kit.Step, rep kit.StepReport) gap {
	switch {
	case !changes(s):
		return noGap
	case !slices.ContainsFunc(rep.Results, asksAboutOutcome):
		return noAssertion
	case !solutionChanges(s): // the outcome is there before the learner's turn
		return noGap
	}
	for i, before := range rep.Unsolved {
		if !before.OK && asksAboutOutcome(before) && asksAboutOutcome(rep.Results[i]) {
			return noGap
		}
	}
	return holdsUnsolved
}

// asksAboutOutcome reports whether a check made a go-redis call that can show an outcome. PING only shows that a node is there, and
// INFO commandstats only that a command was typed.
func asksAboutOutcome(r kit.Result) bool {
	return slices.ContainsFunc(r.Trace.Calls, func(c kit.Call) bool {
		command := strings.ToLower(fmt.Sprint(c.Cmd.Args()))
		return !c.Raw && command != "[ping]" && command != "[info commandstats]"
	})
}

// changes reports whether a step may change something. Go code always counts as a change.
func changes(s kit.Step) bool { return s.Do != nil || solutionChanges(s) }

func solutionChanges(s kit.Step) bool {
	return s.Solve != nil || slices.ContainsFunc(s.Commands, func(c kit.Cmd) bool {
		if c.Node == kit.LabNode {
			return !harmlessLabLine.MatchString(c.Line)
		}
		return !readOnlyCommand.MatchString(c.Line)
	})
}

// Every line that these don't match counts as a change.
var (
	harmlessLabLine = regexp.MustCompile(`^(wait \S+$|redis-cli -c -p \S+ get |` +
		`echo no \| redis-cli --cluster )`) // it declines the plan
	readOnlyCommand = regexp.MustCompile(`^(GET|MGET|STRLEN|KEYS|SORT_RO|ASKING|READONLY|` +
		`CLUSTER (INFO|MYID|MYSHARDID|REPLICAS|GETKEYSINSLOT)|SENTINEL GET-MASTER-ADDR-BY-NAME)( |$)`)
)
