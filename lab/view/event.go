package view

import (
	"maps"
	"slices"
	"strings"
	"time"

	"redislab/lab/say"
	"redislab/node/redis/event"
)

// Event is something that happened in a lab. Events of one lab form one stream in causal order.
type Event struct {
	Seq    uint64            `json:"seq"`
	At     time.Time         `json:"at"` // on the lab's clock
	Node   string            `json:"node,omitempty"`
	Kind   string            `json:"kind"`
	Fields map[string]string `json:"fields,omitempty"`
	Text   string            `json:"text,omitempty"`

	chineseText string // Text in Chinese; "" if there is only one
}

// NewEvent returns an event whose text exists in both languages.
func NewEvent(at time.Time, node, kind string, text say.Text, fields map[string]string) Event {
	return Event{At: at, Node: node, Kind: kind, Text: text.En, Fields: fields, chineseText: text.Zh}
}

// In returns Text in a language. What nodes and lessons report exists in one language only.
func (e Event) In(l say.Lang) string { return say.Text{En: e.Text, Zh: e.chineseText}.In(l) }

// The kinds of the lab's own events. Those of nodes are in package redislab/node/redis/event. For real Redis, the lab reports what a LogReader
// finds in its log. When a node considers a master down or up again, the lab adds the field condition: see [Condition].
const (
	EventStarted = "lab.started" // a node was launched; fields addr
	EventNewIP   = "lab.new-ip"  // a node that is about to start has another address; fields addr, old and, if another node had addr before, from
	EventKilled  = "lab.killed"
	EventStopped = "lab.stopped"
	EventExited  = "lab.exited" // a node ended, but not because of the lab
	EventPaused  = "lab.paused"
	EventResumed = "lab.resumed"
	EventFault   = "lab.fault"  // Text is the rule; fields kind and, except for a partition, from and to
	EventHealed  = "lab.healed" // one link, with fields from and to, or all links

	EventAdvanced = "lab.advanced" // all keys became older; fields by

	EventDamaged  = "lab.damaged"  // something is wrong with a node's disk or memory; fields kind: the command that does it
	EventRepaired = "lab.repaired" // a node's disk and memory are in order again
	EventSettling = "lab.settling" // a test has called Lab.Settle

	EventAwaitingRecovery = "lab.awaiting-recovery" // a test has called Lab.WaitRecovered
	EventChecking         = "lab.checking"          // a sweep's operation is over, and the test's checks begin
	EventTestStep         = "lab.test-step"         // for Lab.Note: what a test does itself; a failure's story shows Text

	EventRestartDue    = "orchestrator.restart-due"    // a node was found dead; fields delay, deaths (more than 1 in a back-off)
	EventRestartFailed = "orchestrator.restart-failed" // the node didn't start; fields error
	EventNotLive       = "orchestrator.not-live"       // a node is killed for its liveness probe; fields error
	EventDiskLost      = "orchestrator.disk-lost"      // a node is about to start without its files
	EventRollout       = "orchestrator.rollout"        // fields step: begin, replace, wait or end
	EventEndpoint      = "endpoint.changed"            // the endpoint has other targets or settings; fields targets
	EventDataSet       = "lab.dataset"                 // a node stands for more data than it holds; fields bytes
	EventPowerOff      = "lab.power-off"               // a node's machine lost power, and EventKilled follows if the node ran; fields lost (bytes), torn

	EventRefused = "lab.refused" // a node refused a line of a scenario; fields line (its number) and reply

	EventMoved = "lab.moved" // slots of a cluster were given to another master; fields slots, keys, to
	EventPlan  = "lab.plan"  // somebody asked for the plan of a cluster; fields masters, beside (replicas on their master's host), refused
	EventJoin  = "lab.join"  // a node was taken into the cluster
	EventLeave = "lab.leave" // a node was taken out of the cluster

	// EventMoveStopped says that a move of slots has ended early. Its fields are slots (moved), of, from, to and, if it has left slots open,
	// first and last.
	EventMoveStopped = "lab.move-stopped"

	// EventKeptData says what a start has done with a node's data in a kept folder, if a user wouldn't expect it.
	EventKeptData = "lab.kept-data"

	// Events of the clients of Lab.NewObserver.
	EventOutage  = "client.outage" // a write failed because there was no master; fields error, shard, waited (how long it had had no answer)
	EventWriting = "client.writes" // a write worked again; fields after (how long writes had failed) and shard

	EventMeasure = "lesson.measure" // a lesson measured something: Text says what

	EventSentinel = event.Sentinel
)

// Observation is an event of a node.
type Observation struct {
	At     time.Time
	Kind   string
	Fields map[string]string
	Text   string // "" lets the lab describe the event by the other fields
}

// Describe describes an event of a node by its kind and fields. For a sentinel's event it uses Redis's own words.
func (o Observation) Describe(id string) string {
	if o.Kind == EventSentinel {
		return o.Fields["name"] + " " + o.Fields["payload"]
	}
	if o.Kind == event.Crashed { // the report has many lines
		return id + " crashed: " + o.Fields["reason"]
	}
	var b strings.Builder
	b.WriteString(id + " " + o.Kind)
	for _, name := range slices.Sorted(maps.Keys(o.Fields)) {
		b.WriteString(" " + name + "=" + o.Fields[name])
	}
	return b.String()
}
