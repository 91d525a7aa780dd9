package cli

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/tui/i18n"
	"redislab/tui/state"
	"redislab/tui/widget"
)

// invitation says what students have to type. Teachers show it on a wall.
func (c *classroom) invitation(lang kit.Lang) []string {
	w := i18n.For(lang)
	lines := append([]string{w.ClassTyping}, c.sshLines()...)
	return append(lines, "", w.ClassHostKey, "  "+c.fingerprint, "")
}

// welcome tells the teacher how the class is set up. It names no password.
func (c *classroom) welcome(lang kit.Lang) (lines []string) {
	w := i18n.For(lang)
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	add(w.ClassReady, c.students)
	lines = append(append(lines, ""), c.invitation(lang)...)
	lines = append(lines, c.reachNotes(w)...)
	if c.login.Password != "" {
		add(w.ClassPassword, c.passwordFile)
	}
	if len(c.login.Keys) > 0 {
		var names []string
		for _, k := range c.login.Keys {
			names = append(names, k.Student)
		}
		slices.Sort(names)
		add(w.ClassKeys, strings.Join(slices.Compact(names), ", "))
	}
	for _, text := range c.login.Warnings() {
		lines = append(lines, text.In(say.Lang(lang)))
	}
	if c.course.Planned {
		var ids []string
		for _, ex := range c.course.Listed[0].Lessons {
			if len(c.can.Missing(ex.Needs...)) > 0 || kit.WrongVersion(ex, c.can) != nil {
				add(w.ClassLeftOut, ex.ID)
				continue
			}
			ids = append(ids, ex.ID)
		}
		add(w.ClassPlan, len(ids), widget.Cut(strings.Join(ids, ", "), 280))
	}
	if c.webAt != nil {
		add(w.ClassWeb, c.webPasswordFile)
		lines = append(lines, c.webLines(w)...)
	}
	add(w.ClassProgress, filepath.Dir(state.Student(c.stateDir, "x")))
	return lines
}
