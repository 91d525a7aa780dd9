package view

import (
	"time"

	"redislab/lab/say"
)

// Recording is the run of a simulated test, for playing it back. It survives a round trip through JSON.
type Recording struct {
	Frames []View      `json:"frames"` // oldest first
	Events []Event     `json:"events"`
	Story  []StoryLine `json:"story"`
}

// StoryLine is a fault, a step of a failover, or a client's command with its result.
type StoryLine struct {
	At   time.Time `json:"at"`
	Seq  uint64    `json:"seq"` // of the line's event, or of the last event before its command
	Kind StoryKind `json:"kind"`
	Text say.Text  `json:"text"`
	Node string    `json:"node,omitempty"` // to which the command went, or that the fault has ended

	// For a command:
	Client string `json:"client,omitempty"`
	Key    string `json:"key,omitempty"`
	Count  int    `json:"count,omitempty"` // how many similar commands the line stands for, at least 1
}

// StoryKind says what a StoryLine is about.
type StoryKind string

// The kinds of lines.
const (
	StoryFault         StoryKind = "fault"     // what the test did to the lab
	StoryTestStep      StoryKind = "test-step" // what else the test did
	StoryPromotion     StoryKind = "promotion" // a node became a master
	StoryEvent         StoryKind = "event"     // another step of a failover
	StoryCommand       StoryKind = "command"
	StoryIdleWait      StoryKind = "idle-wait" // a blocking command that got nothing
	StoryFailedCommand StoryKind = "failed-command"
)
