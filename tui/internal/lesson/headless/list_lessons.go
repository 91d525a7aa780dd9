package headless

import (
	"fmt"
	"io"
	"text/tabwriter"

	"redislab/exercises/kit"
	"redislab/lab/backend"
	"redislab/tui/internal/ui/jsonout"
)

// ListedLesson is a lesson as list --json prints it.
type ListedLesson struct {
	ID      string               `json:"id"`
	Chapter string               `json:"chapter"`
	Title   string               `json:"title"`
	Summary string               `json:"summary"`
	Nodes   int                  `json:"nodes"`
	Needs   []backend.Capability `json:"needs"`
	Servers string               `json:"servers,omitempty"` // which servers the lesson is for, in words
	After   []string             `json:"after"`
	Items   []int                `json:"items"` // numbers of the claims that the lesson proves: see exercises.Item
	Steps   []ListedStep         `json:"steps"`
}

// ListedStep is a step of a ListedLesson.
type ListedStep struct {
	Name    string   `json:"name"`
	Title   string   `json:"title"`
	Predict bool     `json:"predict"`
	Do      bool     `json:"do"` // the learner has something to do
	Checks  []string `json:"checks"`
}

// PrintCurriculum prints the curriculum.
func PrintCurriculum(w io.Writer, chapters []kit.Chapter, l kit.Lang, asJSON bool) error {
	if asJSON {
		return PrintJSON(w, listLessons(chapters, l))
	}
	for i, ch := range chapters {
		if i > 0 {
			fmt.Fprintln(w)
		}
		fmt.Fprintf(w, "%s (%s)\n", ch.Title.In(l), ch.ID)
		t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
		for _, ex := range ch.Lessons {
			fmt.Fprintf(t, "  %s\t%s\n", ex.ID, ex.Title.In(l))
		}
		if err := t.Flush(); err != nil {
			return err
		}
	}
	text := "\n"
	for _, c := range namedCourses() { // their lessons are listed above
		text += fmt.Sprintf("%s (%s)\n", c.Title.In(l), c.ID)
	}
	_, err := io.WriteString(w, text)
	return err
}

func listLessons(chapters []kit.Chapter, l kit.Lang) []ListedLesson {
	out := []ListedLesson{}
	for _, ch := range chapters {
		for _, ex := range ch.Lessons {
			e := ListedLesson{ID: ex.ID, Chapter: ch.ID, Title: ex.Title.In(l), Summary: ex.Summary.In(l), Nodes: len(ex.Topology().Nodes), Servers: ex.Servers().In(l),
				Needs: append([]backend.Capability{}, ex.Needs...), After: append([]string{}, ex.After...), Items: append([]int{}, ex.Items...)}
			for _, st := range ex.Steps {
				s := ListedStep{Name: st.Name, Title: st.Title.In(l), Predict: st.Question != nil, Do: st.Solvable(), Checks: []string{}}
				for _, c := range st.Checks {
					s.Checks = append(s.Checks, ex.WithDefaultRoles(c.Name.In(l)))
				}
				e.Steps = append(e.Steps, s)
			}
			out = append(out, e)
		}
	}
	return out
}

// PrintJSON prints a value, such as a Summary, as indented JSON.
func PrintJSON(w io.Writer, v any) error {
	enc := jsonout.NewEncoder(w)
	enc.SetIndent("", "  ")
	enc.SetEscapeHTML(false)
	return enc.Encode(v)
}
