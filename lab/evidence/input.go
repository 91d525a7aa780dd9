package evidence

import (
	"io"
	"slices"
	"sync"
	"time"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/reading"
	"redislab/lab/evidence/internal/report"
	"redislab/lab/evidence/internal/rules"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/view"
	"redislab/node/redis/version"
)

// The lines that mark the files of collect and watch.
const (
	// CollectedHeader begins a file with the replies of one node. The addresses at which other nodes know that node
	// follow on the same line.
	CollectedHeader = reading.CollectedHeader

	// CollectedEndNotice follows CollectedHeader, and says that a whole file ends with CollectedEnd. Files of earlier
	// releases have neither.
	CollectedEndNotice = reading.CollectedEndNotice
	CollectedEnd       = reading.CollectedEnd

	// LogHeader begins a file with the log of one process. Its time zone, such as +08:00, and its address may follow on
	// the same line.
	LogHeader = reading.LogHeader

	// ElsewhereReason stands in missing.txt for an address that wasn't dialed, because only the nodes of one machine
	// were asked.
	ElsewhereReason = reading.ElsewhereReason
)

// Input collects evidence. The zero value is ready to use.
type Input struct {
	// Skip, if set, reports whether AddPaths is to leave a file out.
	Skip func(path string) bool

	// Today, if set, is the day whose times a summary gives without a date. Otherwise that is the last day of the
	// evidence.
	Today time.Time

	// IsPractice says that the nodes are somebody's own processes on one machine, as in a tutorial. Then hosts aren't
	// judged, and a finding has a short cure in place of a procedure, unless that cure could erase keys.
	IsPractice bool

	// Checker, if set, finds the lines of configuration files that keep a server from starting.
	// Without it, a report can miss a misspelled directive or an invalid value.
	Checker ConfigChecker

	// Observations has what a watcher knows about nodes beyond their replies.
	Observations []Observation

	// Client has what a lab's client has met.
	Client Client

	read reading.Reader
}

// Observation is what somebody who watches a node over time knows. [ConfigFile.Named] gives its File.
type Observation = state.Observation

// cleanObservation removes control characters from the names that sentences repeat, and moves the time to UTC.
func cleanObservation(o Observation) Observation {
	o.Name, o.Container = reading.StripControls(o.Name), reading.StripControls(o.Container)
	o.FormerDir, o.EditedFile = reading.StripControls(o.FormerDir), reading.StripControls(o.EditedFile)
	o.LastReply, o.CheckedRestarts = o.LastReply.UTC(), slices.Clone(o.CheckedRestarts)
	return o
}

// Client is what a lab's client has met.
type Client = state.Client

// ConfigChecker is a server's parser, such as new(inproc.Backend).
type ConfigChecker interface {
	// CheckConfig returns an error for each line that keeps a server of this version from starting. It must open no file.
	CheckConfig(v version.Version, isSentinel bool, lines []string) []view.ConfigError
}

// Replies is what one node has just answered. It stands for a file from collect.
type Replies = reading.Replies

// Exchange is a command and its reply.
type Exchange = reading.Exchange

// knownLines has the log messages that are worth keeping.
var knownLines = sync.OnceValue(func() *reading.LineIndex { return reading.NewLineIndex(rules.LinesToFind()) })

// reader returns the reader with the options that the Input has now.
func (in *Input) reader() *reading.Reader {
	in.read.Lines, in.read.Skip, in.read.Checker = knownLines(), in.Skip, in.Checker
	return &in.read
}

// AddPaths reads files, and folders with all that is below them. Inside a folder it follows no links. It checks the
// size before it reads.
func (in *Input) AddPaths(paths ...string) error { return in.reader().AddPaths(paths...) }

// Add reads one file, which may be compressed with gzip and may be in UTF-16. Quotes refer to it by name.
// If the file is damaged, Add keeps what precedes the damage and sets File.Error.
func (in *Input) Add(name string, r io.Reader) error { return in.reader().Add(name, r) }

// AddReplies adds the fresh replies of one node. Quotes refer to them by the node's address, and count their values.
func (in *Input) AddReplies(r Replies) { in.reader().AddReplies(r) }

// AddUnanswered records why the node at an address gave no replies, as a line of collect's missing.txt does.
func (in *Input) AddUnanswered(addr string, reason error) { in.reader().AddUnanswered(addr, reason) }

// Explain returns what the evidence shows, or an error if the input has nothing from Redis. It empties the Input.
func (in *Input) Explain() (*Report, error) {
	st, err := in.state()
	if err != nil {
		return nil, err
	}
	return publish(st, report.New(st)), nil
}

// state empties the Input.
func (in *Input) state() (*state.State, error) {
	defer func() { *in = Input{} }()
	return in.reader().State(state.Circumstances{
		IsPractice:   in.IsPractice,
		Today:        in.Today,
		Client:       in.Client,
		Observations: lists.Map(in.Observations, cleanObservation),
	})
}

// IsDocument reports whether a file's name is that of a manual, an example or a backup.
func IsDocument(path string) bool { return reading.IsDocument(path) }
