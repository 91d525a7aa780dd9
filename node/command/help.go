package command

import (
	"slices"
	"strings"

	"redislab/node/version"
)

// syntax lists how the sub-commands of a container command are called, as HELP shows it.
type syntax struct {
	container string
	forms     []string
}

// ReplyHelp is the handler of HELP for every container: bind it to "config|help" and the like. The handler of DEBUG, which has no
// sub-commands in COMMAND, calls it.
func ReplyHelp(c *Ctx) {
	lines := helpLines(c.Spec, c.Speaks)
	c.Array(len(lines))
	for _, l := range lines {
		c.Simple(l)
	}
}

// helpLines returns the reply to HELP of a container command or of one of its sub-commands; nil when there is none.
func helpLines(s *Spec, v version.Version) []string {
	name := s.Parent
	if name == "" {
		name = s.Name
	}
	for i := range helpSyntax {
		if helpSyntax[i].container == name {
			lines := []string{strings.ToUpper(name) + " <subcommand> [<arg> [value] [opt] ...]. Subcommands are:"}
			lines = append(lines, explainForms(s.Group, name, helpSyntax[i].formsIn(v))...)
			if v.Behaves(version.Redis72) {
				return append(lines, "HELP", "    Print this help.")
			}
			return append(lines, "HELP", "    Prints this help.")
		}
	}
	return nil
}

// formsIn returns the forms as a version has them.
func (s syntax) formsIn(v version.Version) []string {
	switch s.container {
	case "debug":
		return withDebugForms(slices.Clone(s.forms), v)
	case "sentinel":
		return sentinelForms(s.forms, v)
	}
	return slices.Concat(s.forms, addedForms(s.container, v))
}

// addedForms returns how the sub-commands that a version has added to a container are called.
func addedForms(container string, v version.Version) (forms []string) {
	for _, sub := range findRow(rowsOf(v), container).Subs {
		if sub.Added() != version.All {
			forms = append(forms, sub.doc().syntax)
		}
	}
	return forms
}

// explainForms returns the lines of HELP for some forms of syntax, each followed by what the sub-command does. Adjacent
// forms of one sub-command are explained together, after the last of them.
func explainForms(group, container string, syntax []string) (lines []string) {
	for i, form := range syntax {
		lines = append(lines, strings.Split(form, "\n")...)
		name := helpName(container, form)
		if i+1 < len(syntax) && helpName(container, syntax[i+1]) == name {
			continue
		}
		own := docOf(group, name)
		for _, l := range append([]string{own.summary + debugSummary(name)}, own.help...) {
			lines = append(lines, "    "+l)
		}
	}
	return lines
}

// helpName returns the full name of the sub-command in one form of HELP's syntax.
func helpName(container, form string) string {
	if form == "(no subcommand)" {
		return container
	}
	sub, _, _ := strings.Cut(form, " ")
	return container + "|" + strings.ToLower(sub)
}
