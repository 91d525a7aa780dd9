package dialog_test

import (
	"strings"
	"testing"

	"redislab/node/client/dialog"
)

func TestCommandKinds(t *testing.T) {
	type kind struct{ isText, subscribes, streams bool }
	for want, commands := range map[kind][]string{
		{}:                                {"PING", "GET info", "CLUSTER NODES x", "LATENCY GRAPH"},
		{isText: true}:                    {"INFO", "lolwut", "Client List ID 1", "CLUSTER NODES", "LATENCY GRAPH x"},
		{streams: true}:                   {"MONITOR"},
		{subscribes: true, streams: true}: {"SUBSCRIBE c", "ssubscribe c"},
	} {
		for _, command := range commands {
			args := strings.Fields(command)
			got := kind{dialog.IsText(args), dialog.Subscribes(args[0]), dialog.Streams(args[0])}
			if got != want {
				t.Errorf("kind of %s = %+v, want %+v", command, got, want)
			}
		}
	}
}
