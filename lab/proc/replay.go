package proc

import (
	"context"
	"testing"

	"redislab/lab"
	"redislab/lab/base/textfile"
	"redislab/lab/commands"
)

// Replay runs body on a real server, in real time, beside the scenario in a file. It confirms what inproc.Explore has found, with the
// same body:
//
//	proc.Replay(t, "testdata/explore/TestOrdersSurvive-1f3a9c.txt", ordersSurvive)
//
// The test is skipped if [FindServer] finds no server. It fails before anything starts if a real server can't play one of the lines.
func Replay(t *testing.T, file string, body func(t *testing.T, l *lab.Lab), opts ...lab.Option) {
	t.Helper()
	text, err := textfile.ReadBytes(file, textfile.MaxLogSize)
	if err != nil {
		t.Fatal(err)
	}
	scenario, err := lab.ParseScenario(string(text))
	if err != nil {
		t.Fatalf("%s: %v", file, err)
	}
	path, err := FindServer()
	if err != nil {
		t.Skip(err)
	}
	b, err := RedisAt(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := commands.Scenario(scenario).CheckBackend(b); err != nil {
		_ = b.Close() // nothing has used it
		t.Fatalf("%s: %v", file, err)
	}
	topology, _ := scenario.Topology() // ParseScenario has checked it
	l := lab.Run(t, topology, b, opts...)
	l.Parts().Commands.RestartTimeline()
	l.Meanwhile(func(ctx context.Context) error { return scenario.Play(ctx, l) })
	body(t, l)
}
