package app

import (
	"slices"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/documents"
	"redislab/lab/inproc"
	"redislab/node/testkit/testset"
	"redislab/tui/internal/page"
	"redislab/tui/internal/saved/state"
)

const taskHint, goalHeading = "[enter] your turn", "Your goal:"

// beforeTask runs a test whose learner has just finished the lab, and has a key of their own.
func beforeTask(t *testing.T, backend string, test func(*testing.T, *builder)) {
	inproc.Bubble(t, func(t *testing.T) {
		b := newBuilder(t, t.TempDir(), backend)
		b.takeSection(4)
		b.passStep()
		b.passStep()
		b.passStep()
		b.goOnUntil(taskHint)
		b.write("mine")
		test(t, b)
	})
}

func (b *builder) beginTask() (form string) {
	b.t.Helper()
	b.goOnUntil(goalHeading)
	if task := b.Status().Task; task == nil || task.Name != b.session.Step().Name {
		b.t.Errorf("the teacher is told of the task %+v, want %s", task, b.session.Step().Name)
	}
	if b.shows("Enter begins its task") {
		b.t.Errorf("the offer stays above the task:\n%s", b.View())
	}
	return b.session.Step().Name
}

// wantRestored expects the task's offer, and nodes that work as they did before it.
func (b *builder) wantRestored() {
	b.t.Helper()
	b.goOnUntil(taskHint)
	must(b.t, b.session.Lab().WaitReady(b.t.Context()))
	b.wantKeys("mine")
	if b.session.HasBegunTask() {
		b.t.Fatal("the nodes are those of the last task")
	}
}

func (b *builder) taskResult() state.TaskResult {
	return state.BestTaskResult(b.diskStore.Attempts(documents.ReplicasID))
}

func TestEachAttemptAtADiagnosisHasHealthyNodesAndAnotherFault(t *testing.T) {
	for _, backend := range []string{"inproc", "redis"}[:testset.Count(1, 2)] {
		beforeTask(t, backend, func(t *testing.T, b *builder) {
			totals := state.SumAttempts(b.diskStore.Attempts(documents.ReplicasID))
			forms := []string{b.beginTask()}
			b.press("/r enter")
			b.wantRestored()

			forms = append(forms, b.beginTask())
			b.press("q enter")
			b.wantText("Leave? This task will begin again.")
			b.press("y")
			sendMsg(b.Model, page.OpenDocument{ID: "document-1"})
			b.wantText("▸ ✓ 2.4", "task open", "left this section's task open")
			b.press("enter")
			b.wantText("back as they were before the task")
			b.wantRestored()

			if resumed := b.beginTask(); resumed != forms[1] {
				t.Errorf("the fault after a break is %s, want %s again", resumed, forms[1])
			}
			b.press("/i /k")
			if id := b.Status().Lesson.ID; id != documents.SentinelsID {
				t.Fatalf("skipping leads to %q, want the next lab", id)
			}
			b.leave()
			b.takeSection(4)
			b.wantRestored()
			forms = append(forms, b.beginTask())
			if len(slices.Compact(slices.Sorted(slices.Values(forms)))) != 3 {
				t.Errorf("the faults were %v, want three different ones", forms)
			}
			if got := state.SumAttempts(b.diskStore.Attempts(documents.ReplicasID)); got != totals || b.taskResult() != "" {
				t.Errorf("totals = %+v and result %q, want %+v and an open task", got, b.taskResult(), totals)
			}
		})
	}
}

func TestATaskCanBeSolvedAloneAfterTheLabHasSolvedIt(t *testing.T) {
	beforeTask(t, "inproc", func(t *testing.T, b *builder) {
		b.beginTask()
		b.press("/s s")
		b.wantText("The lab had done this")
		b.goOnUntil("with the lab's solution")
		if b.taskResult() != state.WithSolution {
			t.Errorf("result = %q after /s", b.taskResult())
		}
		b.leave()

		b.takeSection(4)
		b.beginTask()
		must(t, b.session.Solve(t.Context())) // as from another terminal
		b.press("/c")
		b.goOnUntil("You solved this task alone")
		b.wantKeys("mine")
		if b.taskResult() != state.Alone {
			t.Errorf("result = %q without any help", b.taskResult())
		}
	})
}

func TestADiagnosisHidesTheStateUntilTheLearnerAsks(t *testing.T) {
	const hidden, picture = "Real servers have no diagram. /u", "MASTER"
	for _, keys := range []string{"/u", "/i /i"} {
		beforeTask(t, "inproc", func(t *testing.T, b *builder) {
			b.press("/d")
			b.beginTask()
			b.press("/d /e /p /a /c")
			b.wantText(hidden, "node-3 "+b.session.Lab().MustNode("node-3").Addr())
			for _, state := range []string{"link ", "offset", "┌", "╭"} {
				if b.shows(state) {
					t.Errorf("the screen has %q:\n%s", state, b.View())
				}
			}
			b.press(keys)
			if b.shows(hidden) || !b.shows(picture) {
				t.Errorf("%s doesn't bring the picture back:\n%s", keys, b.View())
			}
			must(t, b.session.Solve(t.Context()))
			b.press("/c")
			b.goOnUntil("You solved this task, with hints")
		})
	}
}

func TestARepairedDiagnosisSaysWhatIsLessSafe(t *testing.T) {
	testset.All.Only(t)
	beforeTask(t, "inproc", func(t *testing.T, b *builder) {
		b.beginTask()
		must(t, b.session.Lab().MustNode("node-1").Client().ConfigSet(t.Context(), "save", "").Err())
		b.press("/c")
		if b.shows("got: ") {
			t.Errorf("before the repair, the screen says what a check has seen:\n%s", b.View())
		}
		must(t, b.session.Solve(t.Context()))
		b.press("/c")
		b.wantText("got: node-1 has a less safe value for save")
	})
}

func TestABrokenRuleIsToldAtOnce(t *testing.T) {
	beforeTask(t, "inproc", func(t *testing.T, b *builder) {
		b.beginTask()
		master := b.session.Lab().MustNode("node-1").Client()
		must(t, master.Del(t.Context(), "own:mine").Err())
		b.press("/c") // in place of the page's timers
		b.wantText(`A rule of this task is broken: "own:mine" on node-1`, "/r restores your nodes", "○ node-1 keeps")
		b.press("/r enter")
		b.wantRestored()
	})
}

// inOwnCluster runs a test whose learner has begun the task of "On your own" at 80x24, and has added a node.
func inOwnCluster(t *testing.T, test func(*testing.T, *builder)) {
	testset.All.Only(t)
	inproc.Bubble(t, func(t *testing.T) {
		b := newBuilder(t, t.TempDir(), "inproc")
		sendMsg(b.Model, tea.WindowSizeMsg{Width: 80, Height: 24})
		sendMsg(b.Model, page.OpenDocument{ID: "document-2"})
		sendMsg(b.Model, page.OpenSection{DocumentID: "document-2", Number: "+"})
		b.passStep()
		b.goOnUntil("[enter] check")
		b.runInLab("redis-cli --cluster add-node node-7 node-1")
		b.runInLab("wait 5s")
		test(t, b)
	})
}

func (b *builder) runInLab(line string) {
	b.t.Helper()
	_, err := b.session.Lab().Exec(b.t.Context(), line)
	must(b.t, err)
}

func (b *builder) wantMembers(want int) {
	b.t.Helper()
	nodes := b.session.Lab().MustNode("node-1").Client().ClusterNodes(b.t.Context()).Val()
	if got := strings.Count(nodes, "\n"); got != want {
		b.t.Fatalf("the cluster has %d members, want %d, at\n%s", got, want, b.View())
	}
}

func TestATaskThatBuildsKeepsItsWorkHintsAndBreach(t *testing.T) {
	inOwnCluster(t, func(t *testing.T, b *builder) {
		b.press("/i q enter")
		b.wantText("Leave? Your work on this task is saved.")
		b.press("y")
		b.wantText("▸ ○ + On your own", "task open")
		sendMsg(b.Model, page.ContinueWalk{})
		b.wantText("The task goes on where you left it")
		b.wantMembers(7)
		b.goOnUntil("Hint 1")

		b.runInLab("redis-cli -p " + b.session.Expand("{port:node-1}") + " flushall")
		b.runInLab("wait 1s")
		b.leave()
		sendMsg(b.Model, page.ContinueWalk{})
		b.wantText("This attempt can no longer pass")
		b.press("q enter")
		b.wantText("The broken rule stays broken")
		b.press("n /r enter")
		b.goOnUntil("[enter] check")
		b.wantMembers(6)
		if b.shows("no longer pass") {
			t.Errorf("the rule is broken in a new attempt:\n%s", b.View())
		}
	})
}

func TestTheLabSolvesAResumedTaskFromItsStart(t *testing.T) {
	inOwnCluster(t, func(t *testing.T, b *builder) {
		b.leave()
		sendMsg(b.Model, page.ContinueWalk{})
		b.press("/s s")
		b.goOnUntil("with the lab's solution")
		b.leave()
		b.wantText("✓ + On your own", "task solved")
	})
}

func TestATaskShowsAllNodesAndPortsOnASmallScreen(t *testing.T) {
	inOwnCluster(t, func(t *testing.T, b *builder) {
		for _, members := range []int{7, 8} {
			sendMsg(b.Model, tea.KeyMsg{Type: tea.KeyRunes, Runes: []rune("cluster nodes")})
			b.press("enter")
			for _, n := range b.session.Lab().Nodes()[:members] {
				b.wantText(n.Client().ClusterMyID(t.Context()).Val())
			}
			b.wantText(b.session.Expand(":{port:node-8}"))
			if members == 7 {
				id := b.session.Expand("{id:node-7}")
				b.runInLab("redis-cli --cluster add-node node-8 node-1 --cluster-slave --cluster-master-id " + id)
				b.runInLab("wait 5s")
				b.press("/c") // the failed check needs rows too
			}
		}
	})
}
