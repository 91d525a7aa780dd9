package lesson_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	tea "github.com/charmbracelet/bubbletea"

	"redislab/exercises/kit"
	"redislab/node/testkit/testset"
)

func TestEnterShowsAnUnseenOutcomeFirst(t *testing.T) {
	const outcome = "The answer: an error"
	for name, keys := range map[string][]string{
		"panel": {"/e"}, "projector": {"/p"}, "scrolled": {"pgup", "pgup"},
	} {
		t.Run(name, func(t *testing.T) {
			d := newDriver(t, kit.Watch, kit.En, 80, 24)
			d.s.ProseByLang[kit.En] += longProse
			line := d.start().readOn().press("2").m.Update(keyMsg("enter"))
			d.press(keys...).run(line)
			d.wantCalls("start", "guess 1", "do", "check")
			d.wantHidden(outcome, "next step")
			d.pressOnce("enter").wantText(outcome, "step 1/3", "[enter] next step")
			d.pressOnce("enter").wantText("step 2/3")
		})
	}
}

// An enter that was meant for the screen before neither sends the offer nor skips the outcome.
func TestEnterPausesAfterSomethingAppears(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	d.common.WrapWaitingCmd = func(tea.Cmd) tea.Cmd { // timers start, but only the test ends them
		return func() tea.Msg { return nil }
	}
	d.press("2", "enter").wantHidden("[enter]", "node-2> SET")
	firstPauseOver := d.m.EnterPauseOverMsg()
	d.run(d.m.Update(firstPauseOver))
	d.wantText("[enter] send")

	d.press("enter").run(d.m.Update(firstPauseOver)) // an old timer doesn't end the second pause
	d.press("enter").wantText("The answer: an error", "step 1/3")
	d.wantHidden("[enter]")
	d.press("PING", "enter").wantText("node-1> PING ")
	d.run(d.m.Update(d.m.EnterPauseOverMsg()))
	d.press("enter").wantText("step 2/3")
}

// Whatever is pressed, the page fills the screen, and enter acts only if the footer names it.
func TestRandomKeysKeepTheFooterTrue(t *testing.T) {
	keys := strings.Fields("enter enter enter esc esc 1 2 / / / / tab up down left right pgup pgdown ctrl+o ctrl+t PING " +
		"e v d g p [ ] l a m s c i f h r")
	for seed := range uint64(testset.SampleSize(1, 40)) {
		atEachPrompt(t, func(d *driver) {
			random := rand.New(rand.NewPCG(seed, 0))
			for i := 0; i < testset.Count(100, 400); i++ {
				if random.IntN(30) == 0 {
					d.common.SetSize(80+random.IntN(100), 24+random.IntN(30))
					d.m.SetSize()
				}
				key, calls := keys[random.IntN(len(keys))], d.s.Calls()
				lines := strings.Split(d.m.View(), "\n")
				footer := lines[len(lines)-1]
				if len(lines) != d.common.Height || !strings.Contains(footer, " · ") {
					d.t.Fatalf("seed %d, key %d: the footer is not on the last row:\n%s", seed, i, d.m.View())
				}
				d.pressOnce(key)
				if key == "enter" && !strings.Contains(footer, "[enter]") {
					d.wantCalls(calls...)
				}
			}
		})
	}
}
