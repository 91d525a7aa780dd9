package reading

import (
	"fmt"
	"regexp"
	"strings"
	"time"

	"redislab/lab/evidence/internal/address"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/evidence/kinds"
	"redislab/node/redis/event"
)

// details returns what the state and the rules need to know of a message.
func (m *entryText) details() *state.Details {
	d := &state.Details{Keys: -1, Offset: -1}
	switch m.Kind {
	case event.Sentinel:
		m.readSentinelDetails(d)
		return d
	case event.Role:
		d.IsPromotion = m.isPromotion()
	case event.LinkDown:
		d.IsTimeout = m.word(1) == "timeout:"
	case event.FullSync, kinds.ResumeRequest:
		d.Offset = leadingNumber(m.text[strings.LastIndexByte(m.text, ':')+1:])
	case kinds.Keys:
		d.Keys = m.numberAfter("loaded: ")
	case kinds.SnapshotAge:
		d.Age = time.Duration(m.numberAfter("age ")) * time.Second
	case kinds.Loaded:
		d.IsAOF = strings.Contains(m.text, "append only")
	case kinds.Diverged:
		d.Surplus = m.numberAfter("ID was ") - m.numberAfter("up to ")
	case kinds.Cooldown:
		_, end, _ := strings.Cut(m.text, " before ")
		d.Until, _ = time.Parse(time.ANSIC, end) // zero stands for unknown
	case kinds.SyncError, kinds.ReplicaAuth:
		d.SyncFault, d.LoginFault = syncFaultOf(m.text), loginFaultOf(m.text)
		if named := deniedCommandPattern.FindStringSubmatch(m.text); named != nil {
			d.Command = strings.ToUpper(named[1])
		}
	case kinds.SaveFailed, kinds.AOFFailed:
		d.IsOfFork = strings.Contains(m.text, "fork")
		d.IsOfSync = strings.Contains(m.text, "<->") || strings.HasPrefix(m.text, "Replica bio thread")
	case kinds.BusyScript:
		d.IsFunction = strings.Contains(m.text, "FUNCTION KILL")
	case kinds.BadConfig:
		d.Directive = strings.Trim(directiveNamePattern.FindString(strings.TrimPrefix(m.text, ">>> ")), "' ")
	case kinds.BadRDB:
		d.IsDamaged = strings.HasPrefix(m.text, "Wrong RDB checksum") || strings.Contains(m.text, "Unexpected EOF")
	case kinds.BadAOF:
		d.IsBadCommand = badCommandPattern.MatchString(m.text)
	}
	if d.IsTimeout {
		d.SyncFault = syncFaultOf(m.text)
	}
	if m.IsOfCluster() {
		for _, named := range namedIDPattern.FindAllStringSubmatch(m.text, -1) {
			d.Members = append(d.Members, state.Member{ID: named[1], Addr: address.Join(address.Split(named[2]))})
		}
	}
	d.SystemError = strings.Trim(systemErrorPattern.FindString(m.text), ": .")
	if m.Kind == kinds.Exited && !strings.HasPrefix(m.text, "Fatal error loading") && d.SystemError == "" {
		// that line follows the reason
		d.SystemError = strings.TrimRight(m.text, ".")
	}
	return d
}

// readSentinelDetails reads what follows "EVENT master NAME IP PORT".
func (m *entryText) readSentinelDetails(d *state.Details) {
	switch m.Name() {
	case event.Monitor, event.Set: // "quorum 2"
		d.Option, d.Quorum = m.word(5), state.Number([]byte(m.word(6)))
	case event.ODown: // "#quorum 3/2"
		if agreed, quorum, ok := strings.Cut(m.word(6), "/"); ok {
			d.Agreed, d.Quorum = state.Number([]byte(agreed)), state.Number([]byte(quorum))
		}
	}
}

// numberAfter returns the number that follows a part of the message, or -1.
func (m *entryText) numberAfter(part string) int64 {
	_, rest, _ := strings.Cut(m.text, part)
	return leadingNumber(rest)
}

// leadingNumber returns -1 unless a text begins with a number.
func leadingNumber(text string) (n int64) {
	if _, err := fmt.Sscanf(text, "%d", &n); err != nil {
		return -1
	}
	return n
}

var namedIDPattern = regexp.MustCompile(`([0-9a-f]{40}) \(([0-9a-f.:]+:\d+)\)`)

// syncFaults begins with the errors that say most.
var syncFaults = []struct {
	fault   state.SyncFault
	pattern *regexp.Regexp
}{
	{state.MasterProtected, regexp.MustCompile(`DENIED`)},
	{state.LoginRefused, authErrorPattern},
	{state.MasterUnlinked, regexp.MustCompile(`NOMASTERLINK|Can't SYNC while not connected`)},
	{state.CommandMissing, regexp.MustCompile(`unknown command`)},
	{state.MasterCantSave, regexp.MustCompile(`MISCONF|BGSAVE failed|background save`)},
	{state.MasterBusy, regexp.MustCompile(`LOADING|BUSY`)},
	{state.MasterFull, regexp.MustCompile(`max number of clients`)},
	{state.SnapshotUnreadable, regexp.MustCompile(`^Failed trying to load`)},
	{state.TLSFails, regexp.MustCompile(`SSL|tls`)},
	{state.NameUnresolved, regexp.MustCompile(`Name or service|name resolution|Name does not resolve`)},
	// getaddrinfo sets no errno of its own
	{state.DialNeverSent, regexp.MustCompile(`^Unable to connect to \w+: (Invalid argument|No such file|Success)`)},
	{state.DialRefused, regexp.MustCompile(`Connection refused`)},
	{state.DialUnanswered,
		regexp.MustCompile(`No route to host|unreachable|Timeout connecting|^Error condition.*timed out|^Unable to connect`)},
	{state.ClosedEarly, regexp.MustCompile(`^(Error|Failed to read).*reset by peer|did not respond`)},
	{state.TransferCut, regexp.MustCompile(`^I/O error (trying to sync|reading bulk count)|bio thread: Error reading`)},
}

// syncFaultOf returns 0 if a replica's error doesn't say what is wrong.
func syncFaultOf(text string) state.SyncFault {
	for _, f := range syncFaults {
		if f.pattern.MatchString(text) {
			return f.fault
		}
	}
	return 0
}

var deniedCommandPattern = regexp.MustCompile(`to run the '(p?sync|replconf|ping)' command`)

func loginFaultOf(text string) state.LoginFault {
	has := func(part string) bool { return strings.Contains(text, part) }
	switch {
	case has("NOPERM"):
		return state.MissingPermission
	case has("WRONGPASS"), has("invalid password"):
		return state.WrongPassword
	case has("without any password"), has("no password is set"):
		return state.NeedlessPassword
	case has("NOAUTH"):
		return state.MissingPassword
	}
	return 0
}

// systemErrorPattern matches the text of an errno at the end of a line, and a few other reasons.
var systemErrorPattern = regexp.MustCompile(`: [A-Z][a-z/-]+( [a-z]+)+\.?$|terminated by signal 9|` +
	`certificate (has )?expired|unknown ca|` +
	`wrong version number|^(Bad file format|Unexpected end of file|Short write|Bad directive.*|No such master.*|` +
	`Duplicated? master.*)`)

var badCommandPattern = regexp.MustCompile(`^(Bad file format|Unexpected end of file)`)
