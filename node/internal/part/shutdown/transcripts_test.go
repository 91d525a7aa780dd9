package shutdown_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"redislab/node/engine/config"
	"redislab/node/internal/nodetest"
	"redislab/node/internal/part/core"
	"redislab/node/internal/part/core/option"
	"redislab/node/internal/part/shutdown"
)

func TestTranscripts(t *testing.T) { nodetest.Run(t, nil) }

func TestOnlyOwnProcessWritesPID(t *testing.T) {
	for ownProcess, want := range map[bool]string{false: "", true: fmt.Sprintln(os.Getpid())} {
		path := filepath.Join(t.TempDir(), "pid")
		set, err := config.Parse([]string{"--pidfile", path}, nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		var seq shutdown.Sequence
		seq.Env = &core.Env{Directives: set, Config: option.Config{OwnProcess: ownProcess}}
		err = seq.WritePID()
		got, _ := os.ReadFile(path)
		if err != nil || string(got) != want {
			t.Errorf("pid file with OwnProcess %v = %q, %v; want %q", ownProcess, got, err, want)
		}
	}
}
