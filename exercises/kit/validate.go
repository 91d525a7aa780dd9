package kit

import (
	"fmt"
	"slices"
	"strings"

	"redislab/lab/commands"
	"redislab/node/redis/version"
)

// MaxItem is the number of the curriculum's last item.
const MaxItem = 340

// Validate lints a curriculum and returns everything that is wrong with it.
func Validate(exs []Exercise) []error {
	var errs []error
	home := map[int]string{}
	ids := map[string]bool{}
	for _, ex := range exs {
		report := func(format string, a ...any) {
			errs = append(errs, fmt.Errorf(ex.ID+": "+format, a...))
		}
		if ids[ex.ID] {
			report("the ID is used twice")
		}
		for _, id := range ex.After {
			if !ids[id] {
				report("comes after %q, which is not an earlier lesson", id)
			}
		}
		ids[ex.ID] = true
		for _, n := range ex.Items {
			if home[n] != "" {
				report("item %d is already at home in %s", n, home[n])
			}
			home[n] = ex.ID
		}
		validateShape(ex, report)
		validateItems(ex, report)
		validateProse(ex.WithoutTask(), report)
		validateTasks(ex, report)
	}
	return errs
}

func validateShape(ex Exercise, report func(string, ...any)) {
	if ch, name, ok := strings.Cut(ex.ID, "/"); !ok || ch != ex.Chapter || name == "" {
		report("the ID must be the chapter, a slash and a name, and the chapter is %q", ex.Chapter)
	}
	if ex.Topology == nil {
		report("no topology")
	} else if err := ex.Topology().Validate(); err != nil {
		report("topology: %v", err)
	}
	if ex.Since|ex.Before != version.All && ex.Servers().En == "" {
		report("no server fits both Since and Before")
	}
	if len(ex.Steps) == 0 {
		report("no steps")
	}
	names := map[string]bool{}
	for _, s := range ex.Steps {
		if ex.Challenge && (len(s.Hints) < 2 || len(s.Pitfalls) == 0 || len(s.Commands) == 0) {
			report("step %s of a challenge needs two hints (lines that begin with \"> \"), Commands that solve it and Pitfalls that do not", s.Name)
		}
		if ex.Challenge && s.Ending.Incomplete() {
			report("step %s of a challenge does not say in the end what the cause was: write it below the hints", s.Name)
		}
		for _, h := range s.Hints {
			if h.Incomplete() {
				report("step %s: a hint, %q, is missing in one language", s.Name, h.En+h.Zh)
			}
		}
		if s.Name == "" || names[s.Name] {
			report("step name %q is empty or used twice", s.Name)
		}
		names[s.Name] = true
		validateStep(ex, s, report)
	}
}

func validateStep(ex Exercise, s Step, report func(string, ...any)) {
	if len(s.Checks) == 0 {
		report("step %s has no check", s.Name)
	}
	validateAllowed(s, report)
	for _, c := range s.Checks {
		if c.Name.Incomplete() || c.Probe == nil {
			report("step %s: check %q needs a name in both languages and a probe", s.Name, c.Name.En)
		}
	}
	for _, c := range append(slices.Clone(s.Commands), s.Look...) {
		if c.Node == "" || c.Line == "" {
			report("step %s: command %q at %q is incomplete", s.Name, c.Line, c.Node)
		} else if err := At(c.Node, ex.WithDefaultRoles(c.Line)).Readable(); err != nil {
			report("step %s: command %q at %s: %v", s.Name, c.Line, c.Node, err)
		}
	}
}

// Readable checks the syntax of the line. It does not check that the node exists, because an earlier step may add it.
func (c Cmd) Readable() error {
	if c.Node == LabNode {
		_, err := commands.Parse(c.Line)
		return err
	}
	_, err := SplitLine(c.Line)
	return err
}

func validateItems(ex Exercise, report func(string, ...any)) {
	proved := map[int]bool{}
	for _, s := range ex.Steps {
		for _, c := range s.Checks {
			for _, n := range c.Items {
				proved[n] = true
				if n < 1 || n > MaxItem {
					report("step %s: check %q names item %d; the curriculum has 1 to %d", s.Name, c.Name.En, n, MaxItem)
				}
			}
		}
	}
	for _, n := range ex.Items {
		if !proved[n] {
			report("item %d is proved by no check", n)
		}
	}
}

func validateProse(ex Exercise, report func(string, ...any)) {
	for _, l := range Langs() {
		p, err := ex.Page(l)
		if err != nil {
			report("%s", strings.TrimPrefix(err.Error(), ex.ID+": "))
			continue
		}
		if p.Summary == "" {
			report("%s: no summary above the first step", ProseFile(ex.ID, l))
		}
		if u := Unfilled(p.Summary); u != "" {
			report("%s: the summary is read before there is a run that could fill %s in", ProseFile(ex.ID, l), u)
		}
		var names []string
		for _, s := range ex.Steps {
			names = append(names, s.Name)
			if sec := p.Steps[s.Name]; sec.Title == "" || sec.Body == "" {
				report("%s: step %q needs \"## %s: Title\" and text", ProseFile(ex.ID, l), s.Name, s.Name)
			}
			if problem := s.questionProblem(p.Steps[s.Name].Question); problem != "" {
				report("%s: step %s: %s", ProseFile(ex.ID, l), s.Name, problem)
			}
		}
		if !slices.Equal(p.Order, names) {
			report("%s: sections %v, steps %v", ProseFile(ex.ID, l), p.Order, names)
		}
	}
}

// questionProblem says what is wrong with the question that one language's file has for the step. It returns "" if nothing
// is.
func (s Step) questionProblem(q *Question) string {
	switch {
	case q == nil && s.Answer != nil:
		return "it has an Answer in Go and no question: \"### Question?\", choices \"- [key] text\", an explanation"
	case q == nil && s.Question != nil:
		return "its question is missing in this language"
	case q == nil:
		return ""
	case s.Answer == nil:
		return "it asks a question and has no Answer in Go"
	}
	for _, key := range s.Question.Keys() {
		if q.Index(key) < 0 {
			return fmt.Sprintf("choice [%s] is missing", key)
		}
	}
	return ""
}

// Uncovered lists the items from first to last that no lesson covers.
func Uncovered(exs []Exercise, first, last int) []int {
	var out []int
	for n := first; n <= last; n++ {
		if !slices.ContainsFunc(exs, func(ex Exercise) bool { return slices.Contains(ex.Items, n) }) {
			out = append(out, n)
		}
	}
	return out
}
