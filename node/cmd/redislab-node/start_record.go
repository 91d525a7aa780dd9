package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"strings"
)

// startRecordEnv is the environment variable that says where a server records how it was started. The images set it. A health check cannot read
// the server's command line, since the server replaces that by its title.
const startRecordEnv = "REDISLAB_STARTED"

// startRecord is how the server, or the keeper of a cluster, was started.
type startRecord struct {
	Dir    string
	Args   []string // including the directives from the environment
	Stdin  []byte
	Keeper bool

	wasReady bool
}

// wasReadyMarker follows the record of a start that has been ready.
const wasReadyMarker = "ready\n"

// startRecordPath returns the file for this container; "" if there is none. The containers of a pod share /dev/shm, but no mount namespace.
func startRecordPath() string {
	path := os.Getenv(startRecordEnv)
	if path == "" {
		return ""
	}
	namespace, _ := os.Readlink("/proc/self/ns/mnt")
	return path + "-" + strings.Trim(namespace, "mnt:[]")
}

// save writes the record. It may hold a password, so only this user can read it. Without a record, checks use their arguments.
func (s startRecord) save() {
	if path := startRecordPath(); path != "" {
		s.Dir, _ = os.Getwd()
		text, _ := json.Marshal(s)
		_ = os.WriteFile(path, append(text, '\n'), 0o600)
	}
}

// loadStartRecord returns the record of the latest start, if there is one.
func loadStartRecord() (s startRecord, found bool) {
	text, err := os.ReadFile(startRecordPath())
	text, mark, _ := bytes.Cut(text, []byte("\n"))
	s.wasReady = len(mark) > 0
	return s, err == nil && json.Unmarshal(text, &s) == nil
}

// markReady adds to the record, if there is one, that the start has been ready.
func markReady() error {
	if s, found := loadStartRecord(); !found || s.wasReady {
		return nil
	}
	file, err := os.OpenFile(startRecordPath(), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	_, err = file.WriteString(wasReadyMarker)
	return errors.Join(err, file.Close())
}
