package dialog_test

import (
	"strings"
	"testing"

	"redislab/node/client/dialog"
	"redislab/node/resp"
)

func TestPrompt(t *testing.T) {
	ok, failed, null := resp.Value{Kind: resp.SimpleString}, resp.Value{Kind: resp.SimpleError}, resp.Value{Kind: resp.Array, Null: true}
	var s dialog.State
	for i, step := range []struct {
		command string
		reply   resp.Value
		want    string
	}{
		{"select 2", ok, "[2]"}, {"select 99", failed, "[2]"},
		{"multi", ok, "[2](TX)"}, {"select 3", ok, "[3](TX)"}, {"exec", ok, "[3]"},
		{"multi", ok, "[3](TX)"}, {"select 4", ok, "[4](TX)"}, {"discard", ok, "[3]"},
		{"multi", ok, "[3](TX)"}, {"select 4", ok, "[4](TX)"}, {"exec", failed, "[3]"},
		{"multi", ok, "[3](TX)"}, {"select 4", ok, "[4](TX)"}, {"exec", null, "[3]"},
		{"exec", failed, "[3]"}, {"RESET", ok, ""},
	} {
		s.Note(strings.Fields(step.command), step.reply)
		if got := s.Prompt("h:1"); got != "h:1"+step.want+"> " {
			t.Errorf("step %d, %s: %q, want %s", i, step.command, got, step.want)
		}
	}
}

func TestReadRedirect(t *testing.T) {
	for text, want := range map[string]dialog.Redirect{
		"MOVED 7 b:2":   {Slot: 7, To: "b:2"},
		"ASK 7 b:2":     {Slot: 7, To: "b:2", Ask: true},
		"MOVED 7 :2":    {Slot: 7, To: "a:2"},
		"MOVED 7 ::1:2": {Slot: 7, To: "::1:2"},
		"MOVED x b:2":   {}, "ERR 7 b:2": {}, "MOVED 7": {},
	} {
		got, ok := dialog.ReadRedirect(resp.Value{Kind: resp.SimpleError, Text: text}, "a:1")
		if ok != (want != dialog.Redirect{}) || ok && got != want {
			t.Errorf("%s: %+v, %t; want %+v", text, got, ok, want)
		}
	}
	if _, ok := dialog.ReadRedirect(resp.Value{Kind: resp.BulkString, Text: "MOVED 7 b:2"}, "a:1"); ok {
		t.Error("a value redirects")
	}
}
