package reading

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"redislab/lab/evidence/internal/state"
)

// foldSamples makes one source of two whole replies to INFO that follow each other and come from one process. The later
// one counts, and the earlier one shows which counters grow.
func (in *Reader) foldSamples() {
	var previous *rawSource
	in.sources = slices.DeleteFunc(in.sources, func(s *rawSource) bool {
		if previous == nil || !s.isNextSampleOf(previous) {
			previous = s
			return false
		}
		previous.takeSample(s)
		return true
	})
}

func (s *rawSource) isNextSampleOf(first *rawSource) bool {
	at, ok := s.ReplyTime()
	before, wasTimed := first.ReplyTime()
	isWhole := (s.Info["cluster_enabled"] == "") == (first.Info["cluster_enabled"] == "") // that field is near the end
	hasOnlyInfo := len(s.Settings)+len(s.Instances)+len(s.Members) == 0
	return ok && wasTimed && at.After(before) && s.File == first.File && s.Info["run_id"] != "" &&
		s.Info["run_id"] == first.Info["run_id"] &&
		isWhole && hasOnlyInfo
}

// takeSample keeps the fields of CLUSTER INFO, which a second sample lacks.
func (s *rawSource) takeSample(next *rawSource) {
	s.FirstSample = &state.Source{Info: s.Info, InfoQuotes: s.InfoQuotes}
	isOfInfo := func(name string) bool { return !strings.HasPrefix(name, "cluster_") }
	s.Info, s.InfoQuotes = maps.Clone(s.Info), maps.Clone(s.InfoQuotes)
	maps.DeleteFunc(s.Info, func(name, _ string) bool { return isOfInfo(name) })
	maps.DeleteFunc(s.InfoQuotes, func(name string, _ state.Quote) bool { return isOfInfo(name) })
	maps.Copy(s.Info, next.Info)
	maps.Copy(s.InfoQuotes, next.InfoQuotes)
}

// The comments of collect that show whether a node's file is whole. Files of earlier releases have neither.
const (
	CollectedEndNotice = "# a whole file ends with: " + CollectedEnd // follows CollectedHeader
	CollectedEnd       = "# end"
)

// LogHeader begins a file with the log of one process. Its time zone, such as +08:00, and its address may follow on the
// same line.
const LogHeader = "# redislab log:"

// ElsewhereReason stands in missing.txt for an address that wasn't dialed, because only the nodes of one machine were
// asked.
const ElsewhereReason = "not asked: the address is not one of this machine"

const collectedNoSample = "# no second sample: "

// readLogHeader reads what follows LogHeader.
func (f *fileReader) readLogHeader(rest string) {
	zone, addr, _ := strings.Cut(strings.TrimSpace(Quotable(rest)), " ")
	if at, err := time.Parse("-07:00", zone); err == nil {
		_, seconds := at.Zone()
		f.in.hostZone = new(time.Duration(seconds) * time.Second)
	}
	f.logAddr = addr
}

// collectedNamePattern matches the name that collect gives to a node's file.
var collectedNamePattern = regexp.MustCompile(`_\d{1,5}(-\d+)?\.txt$`)

// isCutOff reports whether the reader has stopped within a file from collect. In earlier releases, other commands
// follow INFO ALL.
func (f *fileReader) isCutOff() bool {
	const headerLines = 3
	isInFirstLine := f.file.Lines <= 1 && strings.HasPrefix(CollectedHeader, string(f.held.text))
	isInHeader := isInFirstLine || f.isCollected && f.file.Lines <= headerLines
	if isInHeader && collectedNamePattern.MatchString(f.file.Name) { // as after a copy to a full disk
		return true
	}
	return f.missingEnds > 0 || f.isCollected && f.pasted != nil && slices.Equal(f.command, []string{"info", "all"})
}

// holdsHalfLine reports whether a file from collect ends within a line, which may have lost the end of a number.
func (f *fileReader) holdsHalfLine() bool {
	return f.missingEnds > 0 && f.held.lacksEnd && !bytes.HasSuffix(f.held.text, []byte(CollectedEnd))
}

// distrustLastReply marks the source in which a file from collect ends. A part of a second sample is dropped, since
// it would replace the whole first one.
func (f *fileReader) distrustLastReply() {
	last := f.pasted
	if last == nil {
		return
	}
	isFirstSample := func(s *rawSource) bool {
		return s != last && s.IsCollected && s.File == last.File && s.Addr == last.Addr && s.Info["run_id"] != ""
	}
	if slices.ContainsFunc(f.in.sources, isFirstSample) {
		f.in.sources = slices.DeleteFunc(f.in.sources, func(s *rawSource) bool { return s == last })
	}
	last.IsCut, last.IsCollected = last.IsCollected, false
}

// readCollectedComment reads a line of a file from collect that begins with #.
func (f *fileReader) readCollectedComment(q rawLine) {
	reason, isMissing := strings.CutPrefix(q.Text, collectedNoSample)
	switch {
	case q.Text == CollectedEndNotice:
		f.missingEnds++
	case q.Text == CollectedEnd:
		f.command, f.missingEnds = nil, max(0, f.missingEnds-1)
	case f.pasted == nil:
	case isMissing && reason != "interrupted":
		f.pasted.NoSecondSample = q.quotedAs(Quotable(q.Text))
	}
}
