package cli

import (
	"fmt"
	"net"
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
	lines := []string{w.ClassTyping}
	for _, host := range hosts(c.at) {
		lines = append(lines, fmt.Sprintf("  ssh -p %d NAME@%s", c.at.Port, host))
	}
	return append(lines, "", w.ClassHostKey, "  "+c.fingerprint, "")
}

// welcome tells the teacher how the class is set up. It names no password.
func (c *classroom) welcome(lang kit.Lang) (lines []string) {
	w := i18n.For(lang)
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	add(w.ClassReady, c.students)
	lines = append(append(lines, ""), c.invitation(lang)...)
	if c.at.IP.IsLoopback() {
		add(w.ClassOnlyHere, fmt.Sprint(c.at.Port))
	}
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
			if len(c.can.Missing(ex.Needs...)) > 0 {
				add(w.ClassLeftOut, ex.ID)
				continue
			}
			ids = append(ids, ex.ID)
		}
		add(w.ClassPlan, len(ids), widget.Cut(strings.Join(ids, ", "), 280))
	}
	if c.webAt != nil {
		add(w.ClassWeb, c.webPasswordFile)
		for _, host := range hosts(c.webAt) {
			add("  http://%s/", net.JoinHostPort(host, fmt.Sprint(c.webAt.Port)))
		}
	}
	add(w.ClassProgress, filepath.Dir(state.Student(c.stateDir, "x")))
	return lines
}

// hosts returns the addresses at which students can reach the class.
func hosts(at *net.TCPAddr) []string {
	if !at.IP.IsUnspecified() {
		return []string{at.IP.String()}
	}
	found, _ := net.InterfaceAddrs() // after an error, the teacher has to know the address
	var out []string
	for _, a := range found {
		if n, ok := a.(*net.IPNet); ok && n.IP.To4() != nil && !n.IP.IsLoopback() && !n.IP.IsLinkLocalUnicast() {
			out = append(out, n.IP.String())
		}
	}
	if len(out) == 0 {
		out = []string{"THIS-MACHINE"}
	}
	return out
}
