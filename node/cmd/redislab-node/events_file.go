package main

import (
	"encoding/json"
	"fmt"
	"os"

	"redislab/node"
)

// eventsFileEnv is the environment variable that names a file for the node's events, each a JSON object on a line of its own. A lab reads
// there what is in no log.
const eventsFileEnv = "REDISLAB_EVENTS"

// newEventFileObserver returns a function that writes events to the file, or nil if path is empty.
func newEventFileObserver(path string) (func(node.Event), error) {
	if path == "" {
		return nil, nil
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", eventsFileEnv, err)
	}
	return func(e node.Event) {
		if line, err := json.Marshal(e); err == nil {
			_, _ = f.Write(append(line, '\n')) // a full disk is no reason to end
		}
	}, nil
}
