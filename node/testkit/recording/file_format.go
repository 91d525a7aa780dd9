package recording

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"

	"redislab/node/redis/version"
)

// recordingFile holds the recordings of a test and its sub-tests, one exchange per line:
//
//	== name of the sub-test, if it is one
//	question<tab>answer
//
// Both are escaped as in Go strings, so neither contains a tab or a line end.
type recordingFile struct {
	version  version.Version
	sections []section
}

type section struct {
	name      string
	exchanges []Exchange
}

const fileHeaderFormat = "# What %s-server %s answered. Written by go test -record.\n"

// readFile returns the file at path, or an empty one if there is none.
func readFile(path string) (*recordingFile, error) {
	text, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return &recordingFile{}, nil
	}
	if err != nil {
		return nil, err
	}
	f, err := parseFile(string(text))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

// Read returns all exchanges of a file.
func Read(path string) (all []Exchange, err error) {
	f, err := readFile(path)
	if err != nil {
		return nil, err
	}
	for _, s := range f.sections {
		all = append(all, s.exchanges...)
	}
	return all, nil
}

func parseFile(text string) (*recordingFile, error) {
	f := &recordingFile{}
	for i, line := range strings.Split(strings.TrimSuffix(text, "\n"), "\n") {
		question, answer, ok := strings.Cut(line, "\t")
		name, begins := strings.CutPrefix(line, "==")
		switch {
		case strings.HasPrefix(line, "# ") && !ok:
		case begins && !ok:
			f.sections = append(f.sections, section{name: strings.TrimPrefix(name, " ")})
		case ok && len(f.sections) > 0:
			q, err1 := unescape(question)
			a, err2 := unescape(answer)
			if err := errors.Join(err1, err2); err != nil {
				return nil, fmt.Errorf("line %d: %w", i+1, err)
			}
			last := &f.sections[len(f.sections)-1]
			last.exchanges = append(last.exchanges, Exchange{q, a})
		default:
			return nil, fmt.Errorf("line %d is neither a name nor an exchange", i+1)
		}
	}
	return f, nil
}

func (f *recordingFile) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, fileHeaderFormat, strings.ToLower(f.version.Product()), strings.TrimPrefix(f.version.String(), "valkey-"))
	for _, s := range f.sections {
		fmt.Fprintln(&b, strings.TrimSpace("== "+s.name))
		for _, e := range s.exchanges {
			fmt.Fprintf(&b, "%s\t%s\n", escape(e.Question), escape(e.Answer))
		}
	}
	return b.String()
}

func (f *recordingFile) find(name string) ([]Exchange, bool) {
	for _, s := range f.sections {
		if s.name == name {
			return s.exchanges, true
		}
	}
	return nil, false
}

func (f *recordingFile) replace(name string, said []Exchange) {
	for i := range f.sections {
		if f.sections[i].name == name {
			f.sections[i].exchanges = said
			return
		}
	}
	f.sections = append(f.sections, section{name, said})
}

// escape leaves quotes as they are: there is nothing to end.
func escape(s string) string {
	q := strconv.Quote(s)
	return strings.ReplaceAll(q[1:len(q)-1], `\"`, `"`)
}

func unescape(s string) (string, error) {
	text, err := strconv.Unquote(`"` + strings.ReplaceAll(s, `"`, `\"`) + `"`)
	if err != nil {
		return "", fmt.Errorf("%q: %w", s, err)
	}
	return text, nil
}

// Texts longer than maxTextLen are recorded by their beginning and a checksum.
const maxTextLen, abbreviatedPrefixLen = 100, 20

func abbreviate(text string) string {
	if len(text) <= maxTextLen {
		return text
	}
	return fmt.Sprintf("%s… %d bytes, %.8x", text[:abbreviatedPrefixLen], len(text), sha256.Sum256([]byte(text)))
}
