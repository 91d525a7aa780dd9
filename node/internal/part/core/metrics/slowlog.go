package metrics

import (
	"fmt"
	"slices"
)

// What one entry of the slow log keeps of a command, as in Redis.
const (
	maxSlowlogArgs     = 32  // words
	maxSlowlogArgBytes = 128 // of a word
)

// SlowCommand is an entry of the slow log.
type SlowCommand struct {
	ID           int64
	At           int64 // Unix seconds
	Microseconds int64
	Argv         []string // shortened
	Client       string   // ip:port
	Name         string   // of the client
}

// SlowLog keeps the last slow commands. The zero value keeps none until SetMaxLen is called.
type SlowLog struct {
	entries []SlowCommand // newest last
	maxLen  int
	nextID  int64
}

// SetMaxLen sets the largest number of entries and drops the oldest beyond it.
func (s *SlowLog) SetMaxLen(max int) {
	s.maxLen = max
	s.trim()
}

func (s *SlowLog) trim() {
	if over := len(s.entries) - s.maxLen; over > 0 {
		clear(s.entries[:over])
		s.entries = s.entries[over:]
	}
}

// Add records a slow command. It sets the entry's ID and copies argv.
func (s *SlowLog) Add(e SlowCommand, argv [][]byte) {
	e.ID, e.Argv = s.nextID, truncateArgs(argv)
	s.entries = append(s.entries, e)
	s.nextID++
	s.trim()
}

// Latest returns the latest commands, the last one first, at most count of them. A negative count means all.
func (s *SlowLog) Latest(count int) []SlowCommand {
	if count < 0 || count > len(s.entries) {
		count = len(s.entries)
	}
	latest := slices.Clone(s.entries[len(s.entries)-count:])
	slices.Reverse(latest)
	return latest
}

// Len returns the number of entries.
func (s *SlowLog) Len() int { return len(s.entries) }

// Reset deletes all entries. IDs keep counting from their current value.
func (s *SlowLog) Reset() { s.entries = nil }

// truncateArgs copies and shortens the words of a command.
func truncateArgs(argv [][]byte) []string {
	kept := min(len(argv), maxSlowlogArgs)
	words := make([]string, kept)
	for i := range words {
		if i == kept-1 && kept < len(argv) {
			words[i] = fmt.Sprintf("... (%d more arguments)", len(argv)-kept+1)
			break
		}
		if over := len(argv[i]) - maxSlowlogArgBytes; over > 0 {
			words[i] = fmt.Sprintf("%s... (%d more bytes)", argv[i][:maxSlowlogArgBytes], over)
			continue
		}
		words[i] = string(argv[i])
	}
	return words
}
