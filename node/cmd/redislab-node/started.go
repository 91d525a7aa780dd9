package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"strings"
)

// startedFile is the environment variable that says where a server notes how it was started. The images set it. A health check cannot read
// the server's command line, since the server replaces that by its title.
const startedFile = "REDISLAB_STARTED"

// startNote is how the server, or the keeper of a cluster, was started.
type startNote struct {
	Dir    string
	Args   []string // including the directives from the environment
	Stdin  []byte
	Keeper bool

	wasReady bool
}

// readyMark follows the note of a start that has been ready.
const readyMark = "ready\n"

// notePath returns the file for this container; "" if there is none. The containers of a pod share /dev/shm, but no mount namespace.
func notePath() string {
	path := os.Getenv(startedFile)
	if path == "" {
		return ""
	}
	namespace, _ := os.Readlink("/proc/self/ns/mnt")
	return path + "-" + strings.Trim(namespace, "mnt:[]")
}

// note writes the note. It may hold a password, so only this user can read it. Without a note, checks go by their arguments.
func (s startNote) note() {
	if path := notePath(); path != "" {
		s.Dir, _ = os.Getwd()
		text, _ := json.Marshal(s)
		_ = os.WriteFile(path, append(text, '\n'), 0o600)
	}
}

// noted returns the note of the latest start, if there is one.
func noted() (s startNote, found bool) {
	text, err := os.ReadFile(notePath())
	text, mark, _ := bytes.Cut(text, []byte("\n"))
	s.wasReady = len(mark) > 0
	return s, err == nil && json.Unmarshal(text, &s) == nil
}

// noteReady adds to the note, if there is one, that the start has been ready.
func noteReady() error {
	if s, found := noted(); !found || s.wasReady {
		return nil
	}
	file, err := os.OpenFile(notePath(), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(readyMark)
	return errors.Join(err, file.Close())
}
