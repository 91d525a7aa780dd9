package documents_test

import (
	"math/rand/v2"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"redislab/exercises/cluster"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
)

func routesAndTour() []kit.Exercise {
	all := cluster.Lessons()
	tour := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == cluster.TourID })]
	return append(documents.Lessons(), tour)
}

func goalName(ex kit.Exercise, step kit.Step) string { return path.Base(ex.ID) + "/" + step.Name }

func TestEveryStepWithCommandsHasAGoal(t *testing.T) {
	goals := readGoals(t)
	for _, ex := range routesAndTour() {
		for _, step := range slices.Concat(ex.Steps, ex.Tasks) {
			name := goalName(ex, step)
			if hasGoal := goals[name] != ""; hasGoal != step.Solvable() {
				t.Errorf("%s: has a goal = %t, has commands = %t", name, hasGoal, step.Solvable())
			}
			delete(goals, name)
		}
	}
	for name := range goals {
		t.Errorf("%s has a goal, but isn't a step", name)
	}
}

// A wrong learner takes one lab, and makes a mistake in each step and task: it leaves out a command, sends it to
// another node, or bends it. If the step passes all the same, its goal must hold.
func TestWrongLearnersEarnNoFalsePass(t *testing.T) {
	testset.All.Only(t)
	labs, goals := routesAndTour(), readGoals(t)
	learners := testset.SampleSize(len(labs), 500)
	for first, ex := range labs {
		t.Run(ex.ID, func(t *testing.T) {
			if ex.ID == documents.ResizeID { // it moves thousands of slots
				testset.Release.Only(t)
			}
			var starts []stepStart
			inproc.Bubble(t, func(t *testing.T) { starts = takeWithAllTasks(t, ex, goals) })
			var drawn, bent []wrongAttempt
			for seed := first; seed < learners; seed += len(labs) {
				random := rand.New(rand.NewPCG(uint64(seed), 0))
				for _, start := range starts {
					drawn = append(drawn, wrongAttempt{start, start.drawMistake(random)})
				}
			}
			for _, start := range starts {
				for _, m := range start.bentMistakes() {
					bent = append(bent, wrongAttempt{start, m})
				}
			}
			t.Run("drawn", func(t *testing.T) { tryEach(t, drawn) })
			t.Run("bent", func(t *testing.T) { tryEach(t, testset.Sample(25, bent)) })
		})
	}
}

type wrongAttempt struct {
	start stepStart
	mistake
}

func tryEach(t *testing.T, attempts []wrongAttempt) {
	passed, tried := 0, map[string]bool{}
	for _, a := range attempts {
		if tried[a.what] { // the same mistake has the same result
			continue
		}
		tried[a.what] = true
		inproc.Bubble(t, func(t *testing.T) {
			if a.start.passesDespite(t, a.mistake) {
				passed++
			}
		})
	}
	t.Logf("%d mistakes, %d different ones, of which %d passed", len(attempts), len(tried), passed)
}

// takeWithAllTasks is like takeRightly, and then takes each form of the lesson's task.
func takeWithAllTasks(t *testing.T, ex kit.Exercise, goals map[string]string) []stepStart {
	starts := takeRightly(t, ex.WithTask(0), goals)
	beforeTask := starts[len(starts)-1].lesson
	for draw := 1; draw < len(ex.Tasks); draw++ {
		starts = append(starts, takeRightly(t, beforeTask.WithTask(uint(draw)), goals)...)
	}
	return starts
}

// stepStart is where wrong learners begin a step.
type stepStart struct {
	lesson    kit.Exercise // from a checkpoint, if the lesson can have one
	index     int
	goal      string
	commands  []kit.Cmd // with the roles filled in
	nodes     []string
	inCluster bool
	took      time.Duration // from the last right command to the pass
}

func (s stepStart) name() string { return s.lesson.Steps[s.index].Name }

var rolePlaceholder = regexp.MustCompile(`\{val:[a-z-]+\}`)

// takeRightly takes a lesson with its own commands. Each goal must be unmet before them, and met after them.
func takeRightly(t *testing.T, ex kit.Exercise, goals map[string]string) (starts []stepStart) {
	l := newLearner(t, ex)
	for more := true; more; more = l.Next() {
		step := l.Step()
		start := stepStart{lesson: ex, index: l.At(), goal: goals[goalName(ex, step)]}
		if step.Solvable() && ex.ID != cluster.TourID { // no checkpoint has the tour's program
			start.lesson = l.checkpoint()
		}
		l.enter()
		if !step.Solvable() {
			l.mustPass()
			continue
		}
		start.takeCommands(l)
		if len(l.attempt(start.goal, nil).unmet()) == 0 {
			t.Errorf("step %s: the goal holds before any command", step.Name)
		}
		o := l.attempt(start.goal, step.Commands)
		typedAt := time.Now()
		l.mustPass()
		start.took = time.Since(typedAt)
		if unmet := o.unmet(); len(unmet) > 0 {
			t.Errorf("step %s: after its own commands, these are false: %q", step.Name, unmet)
		}
		starts = append(starts, start)
	}
	l.must(l.Close())
	return starts
}

func (l *learner) mustPass() {
	for _, result := range l.Check(l.t.Context()) {
		if !result.OK {
			l.t.Fatalf("step %s: saw %q, want %q", result.Step, result.Seen, result.Awaited)
		}
	}
}

// takeCommands keeps the placeholders of addresses and IDs, which contain the names of nodes.
func (s *stepStart) takeCommands(l *learner) {
	fill := func(text string) string {
		return rolePlaceholder.ReplaceAllStringFunc(text, func(role string) string {
			if value := l.Expand(role); l.Lab().Node(value) != nil {
				return value
			}
			return role
		})
	}
	for _, c := range l.Step().Commands {
		s.commands = append(s.commands, kit.At(fill(c.Node), fill(c.Line)))
	}
	for _, n := range l.Lab().Nodes() {
		s.nodes, s.inCluster = append(s.nodes, n.ID()), n.Spec().Cluster
	}
}

type mistake struct {
	what     string
	commands []kit.Cmd
}

func (s stepStart) drawMistake(random *rand.Rand) mistake {
	i := random.IntN(len(s.commands))
	name := s.name() + ": "
	right, commands := s.commands[i], slices.Clone(s.commands)
	wrong := misdirected(right, s.nodes)
	if len(wrong) == 0 || random.IntN(3) == 0 {
		return mistake{name + "without " + right.Input(), slices.Delete(commands, i, i+1)}
	}
	commands[i] = wrong[random.IntN(len(wrong))]
	return mistake{name + commands[i].Input() + " for " + right.Input(), commands}
}

var nodeName = regexp.MustCompile(`(node|sentinel)-\d`)

// misdirected returns a command as sent to each other node of the same kind. A loop misses its first node.
func misdirected(c kit.Cmd, nodes []string) (all []kit.Cmd) {
	if strings.HasPrefix(c.Line, "for ") {
		return []kit.Cmd{kit.AtLab(strings.Replace(c.Line, "{1..", "{2..", 1))}
	}
	text := c.Node + " " + c.Line
	places := nodeName.FindAllStringIndex(text, -1)
	if len(places) == 0 {
		return nil
	}
	at := places[0]
	if strings.Contains(c.Line, "--cluster reshard") { // its first node is only the way in
		at = places[len(places)-1]
	}
	right := text[at[0]:at[1]]
	for _, id := range nodes {
		if id != right && len(id) == len(right) {
			node, line, _ := strings.Cut(text[:at[0]]+id+text[at[1]:], " ")
			all = append(all, kit.At(node, line))
		}
	}
	return all
}

// passesDespite reports whether the step passes after a mistake, and fails the test if the goal doesn't hold then.
func (s stepStart) passesDespite(t *testing.T, m mistake) bool {
	l := &learner{t: t, backend: simulated}
	l.open(s.lesson)
	defer func() { l.must(l.Close()) }()
	l.must(l.SkipTo(t.Context(), s.index))
	l.repair()
	o := l.attempt(s.goal, m.commands)
	if !l.passesWithin(2*s.took + 3*time.Second) {
		return false
	}
	unmet := o.unmet()
	if len(unmet) == 0 { // a goal that holds only while a write is on its way hasn't been reached
		time.Sleep(500 * time.Millisecond)
		unmet = o.unmet()
	}
	if len(unmet) > 0 {
		t.Errorf("%s: the step passes, but these are false: %q", m.what, unmet)
	}
	return true
}

// passesWithin looks at the checks a few times. Check alone would poll a failing one for minutes.
func (l *learner) passesWithin(limit time.Duration) bool {
	ctx, end := l.t.Context(), time.Now().Add(limit)
	for pause := 250 * time.Millisecond; ; pause *= 2 {
		l.Peek(ctx) // lets the roles follow
		if kit.AllOK(l.Glance(ctx)) {
			return kit.AllOK(l.Check(ctx))
		}
		if !time.Now().Before(end) {
			return false
		}
		time.Sleep(min(pause, time.Until(end)))
	}
}
