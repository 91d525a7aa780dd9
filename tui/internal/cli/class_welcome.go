package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// loginInstructions says what students have to type. Teachers show it on a wall.
func (c *classroom) loginInstructions(lang kit.Lang) []string {
	lines := append([]string{i18n.ClassLoginCommand.In(lang)}, c.sshCommandLines()...)
	return append(lines, "", i18n.ClassHostKey.In(lang), "  "+c.hostKeyFingerprint, "")
}

// welcomeLines tells the teacher how the class is set up. It names no password.
func (c *classroom) welcomeLines(lang kit.Lang) (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	add(i18n.ClassReady.For(c.maxStudents).In(lang), c.maxStudents)
	lines = append(append(lines, ""), c.loginInstructions(lang)...)
	lines = append(lines, c.connectionHints(lang)...)
	if c.login.Password != "" {
		add(i18n.ClassPasswordFile.In(lang), c.passwordFile)
	}
	if len(c.login.Keys) > 0 {
		var names []string
		for _, k := range c.login.Keys {
			names = append(names, k.Student)
		}
		slices.Sort(names)
		add(i18n.ClassStudentsWithKeys.In(lang), strings.Join(slices.Compact(names), ", "))
	}
	for _, text := range c.login.Warnings() {
		lines = append(lines, text.In(lang))
	}
	if c.course.HasClassPlan {
		var ids []string
		for _, ex := range exercises.Pick(c.course.lessons, c.course.Listed[0].Lessons) {
			if len(c.capabilities.Missing(ex.Needs...)) > 0 || kit.WrongVersion(ex, c.capabilities) != nil {
				add(i18n.ClassLessonExcluded.In(lang), ex.ID)
				continue
			}
			ids = append(ids, ex.ID)
		}
		add(i18n.ClassPlanSummary.In(lang), len(ids), widget.Truncate(strings.Join(ids, ", "), 280))
	}
	if c.webAddr != nil {
		add(i18n.ClassWebOverview.In(lang), c.webPasswordFile)
		lines = append(lines, c.webAddressLines(lang)...)
	}
	add(i18n.ClassProgressDir.In(lang), filepath.Dir(state.StudentDir(c.stateDir, "x")))
	return lines
}
