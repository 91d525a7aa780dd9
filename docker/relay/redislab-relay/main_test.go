//go:build linux

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

func TestArguments(t *testing.T) {
	t.Chdir(t.TempDir())
	for line, want := range map[string]string{
		"": "usage:", "serve": "usage:", "dance x": "usage:", "forward x": "usage:", "exec log name": "usage:",
		"serve x": "missing port", "tunnel x": "missing port",
		"forward x y": "missing port", "mirror x y": "missing port",
		"touch file": "<nil>", "exec no/log name program": "open no/log",
	} {
		got := fmt.Sprint(run(strings.Fields(line)))
		if !strings.Contains(got, want) {
			t.Errorf("run(%q) = %s, want %s", line, got, want)
		}
	}
}

func TestExecBecomesTheFirstProgramThatExists(t *testing.T) {
	const variable, programs = "RELAY_TEST_LOG", "no-such-program,sh"
	if log, ok := os.LookupEnv(variable); ok {
		t.Fatal(run([]string{"exec", log, programs, programs, "-c", "echo $0; echo error >&2"}))
	}
	log := filepath.Join(t.TempDir(), "log")
	child := exec.Command(os.Args[0], "-test.run="+t.Name())
	child.Env = append(os.Environ(), variable+"="+log)
	err := child.Run()
	got, _ := os.ReadFile(log)
	const want = "sh\nerror\n"
	if err != nil || string(got) != want {
		t.Errorf("log = %q, %v, want %q", got, err, want)
	}
}
