package incidents_test

import (
	"os"
	"strings"
	"testing"

	"redislab/exercises/incidents"
	"redislab/lab"
	"redislab/lab/inproc"
)

func TestScenariosShowSymptomAndFix(t *testing.T) {
	for _, ex := range incidents.Lessons() {
		for _, suffix := range []string{".scenario", ".fixed.scenario"} {
			file := strings.TrimPrefix(ex.ID, "incidents/") + suffix
			t.Run(file, func(t *testing.T) {
				text, err := os.ReadFile(file)
				if err != nil {
					t.Fatal(err)
				}
				s, err := lab.ParseScenario(string(text))
				if lines := strings.Count(string(text), "\n"); err != nil || lines > 15 || len(s.Expectations()) == 0 {
					t.Fatalf("got %d lines, %d expectations and error %v; want at most 15 lines that expect something", lines, len(s.Expectations()), err)
				}
				topology, _ := s.Topology() // ParseScenario has checked it
				inproc.Simulate(t, topology, func(t *testing.T, l *lab.Lab) {
					if err := s.Play(t.Context(), l); err != nil {
						t.Error(err)
					}
				})
			})
		}
	}
}
