package lesson_test

import (
	"slices"
	"strings"
	"testing"

	"redislab/exercises/kit"
	"redislab/tui/internal/page"
)

// promptDrivers returns a page in each state in which the prompt has the keys.
func promptDrivers(t *testing.T) map[string]*driver {
	t.Helper()
	return map[string]*driver{
		"question":   newDriver(t, kit.Watch, kit.En, 80, 24).start(),
		"offer":      newDriver(t, kit.Watch, kit.En, 80, 24).start().press("2"),
		"task":       newDriver(t, kit.Do, kit.En, 80, 24).start().press("2"),
		"outcome":    newDriver(t, kit.Watch, kit.En, 80, 24).start().press("2", "enter"),
		"panel":      newDriver(t, kit.Watch, kit.En, 80, 24).start().press("2", "/e"),
		"demo":       newDemoDriver(t, kit.En, 80, 24).start(),
		"playground": newPlayDriver(t, kit.En, 80, 24).start(),
	}
}

func atEachPrompt(t *testing.T, test func(*driver)) {
	for name, d := range promptDrivers(t) {
		t.Run(name, func(t *testing.T) {
			d.t = t
			test(d)
		})
	}
}

func TestLettersGoToThePrompt(t *testing.T) {
	lines := append(strings.Split("abcdefghijklmnopqrstuvwxyzLT[]", ""), "SENTINEL", "@lab kill node-1", "set a/b? 1、")
	atEachPrompt(t, func(d *driver) {
		before := d.s.Calls()
		for _, line := range lines {
			d.press(strings.Split(line, "")...).wantText("node-1> " + line + "▏")
			d.press("esc")
		}
		d.wantCalls(before...)
		d.wantSentToRoot()
	})
}

func TestSlashOpensTheMenu(t *testing.T) {
	atEachPrompt(t, func(d *driver) {
		for _, slash := range []string{"/", "、", "／"} {
			d.press(slash).wantText("Actions")
			d.press("esc").wantHidden("Actions", "> "+slash)
		}
		d.press("、", "Ｌ").wantHidden("Actions")
		d.wantSentToRoot(page.SwitchLang{})
	})
}

func TestMenuListsWhatIsPossible(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start()
	d.press("/").wantHidden("check now", "slot map")
	d.press("c").wantCalls("start")
	d.press("２", "/").wantText("check now")
	for i := 0; i < 30 && !strings.Contains(d.m.View(), "▸ c check now"); i++ {
		d.press("down")
	}
	d.press("enter").wantCalls("start", "guess 1", "do", "check")
}

func TestWaysToTheHelp(t *testing.T) {
	atEachPrompt(t, func(d *driver) {
		d.press("?", "？", "help", "enter").wantHidden("> help")
		d.wantSentToRoot(page.ToggleHelp{}, page.ToggleHelp{}, page.ToggleHelp{})
	})
}

func TestWaysOutAskFirst(t *testing.T) {
	for _, keys := range [][]string{{"q", "enter"}, {"quit", "enter"}, {"/q"}, {"ctrl+c"}} {
		for _, d := range []*driver{
			newDriver(t, kit.Watch, kit.En, 80, 24).start().press("2", "enter"),
			newPlayDriver(t, kit.En, 80, 24).start(),
		} {
			d.press(keys...).wantText("Leave")
			d.wantSentToRoot()
			d.press("y").wantSentToRoot(page.LeavePage{})
		}
	}
}

func TestQuitEndsRedisCLIFirst(t *testing.T) {
	d := newDriver(t, kit.Do, kit.En, 80, 24).start()
	d.press("2", "redis-cli -p 7002", "enter", "quit", "enter").wantText("redis-cli has ended", "node-1> ▏")
	d.wantSentToRoot()
	d.press("quit", "enter").wantSentToRoot(page.LeavePage{})
}

func TestEscNeverLeaves(t *testing.T) {
	atEachPrompt(t, func(d *driver) {
		before := d.s.Calls()
		d.press("GET").press(slices.Repeat([]string{"esc"}, 5)...).wantText("To leave, type quit")
		d.wantCalls(before...)
		d.wantSentToRoot()
	})
}

func TestOnlyAChoiceAnswers(t *testing.T) {
	d := newDriver(t, kit.Watch, kit.En, 80, 24).start()
	d.press("enter", "0", "4").wantText("a number from 1 to 3")
	d.wantCalls("start")
}

// On a command's further lines, "/" and digits are text too.
func TestContinuedCommandKeepsThePrompt(t *testing.T) {
	atEachPrompt(t, func(d *driver) {
		d.press(`set \`, "enter", `a \`, "enter").wantText(`node-1> set \`, `> a \`, "not sent yet")
		d.press("/", "1").wantText("> /1▏")
		d.press("esc").wantHidden(`set \`, "/1")
	})
}
