package aof

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/resp"
)

// FileType is the role of a file in the log.
type FileType byte

// The types, with their letters in the manifest.
const (
	Base    FileType = 'b' // the data set at some moment: an RDB file or commands
	History FileType = 'h' // replaced by a newer base, to be deleted
	Incr    FileType = 'i' // the commands since
)

// File is a row of the manifest.
type File struct {
	Name string
	Seq  int64
	Type FileType
}

// Manifest names the files of a log. The data set is that of Base, changed by the commands of Incr in their order.
type Manifest struct {
	Base    File // without a name if there is none
	Incr    []File
	History []File

	baseSeq, incrSeq int64 // the last ones used
}

// ManifestError is the error for a manifest that cannot be used. Reason is in Redis's words.
type ManifestError struct {
	Line   int // 0 if the error is not about a line
	Text   string
	Reason string
}

func (e *ManifestError) Error() string {
	if e.Line == 0 {
		return e.Reason
	}
	return fmt.Sprintf("%s at line %d: '%s'", e.Reason, e.Line, e.Text)
}

const maxManifestLineLen = 1024 // bytes of a line, including its end

var errManifestFormat = errors.New("Invalid AOF manifest file format")

// ParseManifest parses a manifest. The error is a *ManifestError.
func ParseManifest(text []byte) (*Manifest, error) {
	if len(text) == 0 {
		return nil, &ManifestError{Reason: "Found an empty AOF manifest"}
	}
	m := &Manifest{}
	for number := 1; len(text) > 0; number++ {
		end := bytes.IndexByte(text[:min(len(text), maxManifestLineLen)], '\n') + 1
		size := end
		if end == 0 {
			size = min(len(text), maxManifestLineLen)
		}
		line := text[:size]
		text = text[size:]
		if line[0] == '#' {
			continue
		}
		if end == 0 {
			return nil, &ManifestError{Reason: "The AOF manifest file contains too long line"}
		}
		line = bytes.Trim(line, " \t\r\n")
		f, err := parseManifestRow(line)
		if err == nil {
			err = m.add(f)
		}
		if err != nil {
			return nil, &ManifestError{number, string(line), err.Error()}
		}
	}
	return m, nil
}

// parseManifestRow parses a row. It has names and values in any order; unknown names are skipped.
func parseManifestRow(line []byte) (f File, err error) {
	words, ok := resp.SplitArgs(line)
	if !ok || len(words) < 6 || len(words)%2 != 0 {
		return f, errManifestFormat
	}
	for i := 0; i < len(words); i += 2 {
		value := words[i+1]
		switch strings.ToLower(string(words[i])) {
		case "file":
			if f.Name = string(value); strings.ContainsAny(f.Name, `/\`) {
				return f, errors.New("File can't be a path, just a filename")
			}
		case "seq":
			f.Seq = parseLeadingInt(value)
		case "type":
			if len(value) > 0 {
				f.Type = FileType(value[0])
			}
		}
	}
	if f.Name == "" || f.Seq == 0 || f.Type == 0 {
		return f, errManifestFormat
	}
	return f, nil
}

// parseLeadingInt returns the number that b begins with, 0 if there is none.
func parseLeadingInt(b []byte) int64 {
	end := 0
	for end < len(b) && (b[end] >= '0' && b[end] <= '9' || end == 0 && b[end] == '-') {
		end++
	}
	n, _ := strconv.ParseInt(string(b[:end]), 10, 64)
	return n
}

func (m *Manifest) add(f File) error {
	switch f.Type {
	case Base:
		if m.Base.Name != "" {
			return errors.New("Found duplicate base file information")
		}
		m.Base, m.baseSeq = f, f.Seq
	case History:
		m.History = append(m.History, f)
	case Incr:
		if f.Seq <= m.incrSeq {
			return errors.New("Found a non-monotonic sequence number")
		}
		m.Incr, m.incrSeq = append(m.Incr, f), f.Seq
	default:
		return errors.New("Unknown AOF file type")
	}
	return nil
}

// Append appends the manifest as it is written to disk.
func (m *Manifest) Append(dst []byte) []byte {
	if m.Base.Name != "" {
		dst = m.Base.append(dst)
	}
	for _, f := range m.History {
		dst = f.append(dst)
	}
	for _, f := range m.Incr {
		dst = f.append(dst)
	}
	return dst
}

func (f File) append(dst []byte) []byte {
	name := f.Name
	if strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(`"'\`, r) }) {
		name = resp.Quote(name)
	}
	return fmt.Appendf(dst, "file %s seq %d type %c\n", name, f.Seq, f.Type)
}

// Clone returns a copy of m. Changes to the copy do not affect m.
func (m *Manifest) Clone() *Manifest {
	own := *m
	own.Incr, own.History = slices.Clone(m.Incr), slices.Clone(m.History)
	return &own
}

// Empty reports whether there is nothing to load.
func (m *Manifest) Empty() bool { return m.Base.Name == "" && len(m.Incr) == 0 }

// AddBase adds a new base, named after prefix (appendfilename). The old base becomes history.
func (m *Manifest) AddBase(prefix string, isRDB bool) File {
	if m.Base.Name != "" {
		m.addToHistory(m.Base)
	}
	suffix := "aof"
	if isRDB {
		suffix = "rdb"
	}
	name := m.unusedName(&m.baseSeq, func(seq int64) string { return fmt.Sprintf("%s.%d.base.%s", prefix, seq, suffix) })
	m.Base = File{name, m.baseSeq, Base}
	return m.Base
}

// AdoptBase makes a single old-style file the base of the log.
func (m *Manifest) AdoptBase(name string) {
	m.baseSeq++
	m.Base = File{name, m.baseSeq, Base}
}

// AddIncr adds a new last increment, named after prefix.
func (m *Manifest) AddIncr(prefix string) File {
	name := m.unusedName(&m.incrSeq, func(seq int64) string { return fmt.Sprintf("%s.%d.incr.aof", prefix, seq) })
	f := File{name, m.incrSeq, Incr}
	m.Incr = append(m.Incr, f)
	return f
}

// unusedName returns the next name that is not in the history, because the files of the history will be deleted.
func (m *Manifest) unusedName(seq *int64, named func(seq int64) string) string {
	for {
		*seq++
		name := named(*seq)
		if !slices.ContainsFunc(m.History, func(f File) bool { return f.Name == name }) {
			return name
		}
	}
}

// RetireIncr moves the increments that a new base has replaced to the history: all except the last keep ones.
func (m *Manifest) RetireIncr(keep int) {
	old := len(m.Incr) - keep
	if old <= 0 {
		return
	}
	m.addToHistory(m.Incr[:old]...)
	m.Incr = slices.Clone(m.Incr[old:])
}

// addToHistory puts files in front of the rest of the history, as Redis does.
func (m *Manifest) addToHistory(files ...File) {
	gone := make([]File, 0, len(files)+len(m.History))
	for _, f := range files {
		gone = append(gone, File{f.Name, f.Seq, History})
	}
	m.History = append(gone, m.History...)
}
