package diagnosis_test

import (
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/evidence/kinds"
	"redislab/lab/inproc"
	"redislab/lab/view"
	"redislab/tui/internal/lesson/diagnosis"
)

func TestPanicBecomesACauseInTheProgram(t *testing.T) {
	inproc.Simulate(t, lab.OneToMany(1), func(t *testing.T, l *lab.Lab) {
		var d diagnosis.Diagnoser
		d.AsInProgram()
		causes := d.Diagnose(t.Context(), nil, view.View{}, 0)
		if len(causes) != 1 || !strings.Contains(causes[0].Next.Hint.En, "nil pointer dereference (") {
			t.Fatalf("causes = %+v, want one that names the panic", causes)
		}
		if line, ok := diagnosis.OnTab(causes); ok {
			t.Errorf("tab offers %v, want nothing", line)
		}

		if err := l.Master(t).Kill(); err != nil {
			t.Fatal(err)
		}
		for range 10 {
			time.Sleep(time.Second)
			causes = d.Diagnose(t.Context(), l, l.View(t.Context()), 0)
		}
		if len(causes) == 0 || causes[0].Kind != kinds.MasterDown {
			t.Errorf("causes after the panic = %s, want the dead master", describe(causes))
		}
	})
}

func TestPanicFailsATest(t *testing.T) {
	defer func() {
		if recover() == nil {
			t.Error("Diagnose has hidden a panic from a test")
		}
	}()
	new(diagnosis.Diagnoser).Diagnose(t.Context(), nil, view.View{}, 0)
}
