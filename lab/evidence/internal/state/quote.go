package state

import "fmt"

// Quote is a line of the input, without its prefix and time. A field of a SENTINEL reply has its name or its node's
// address before it. The zero value stands for no line.
type Quote struct {
	File string `json:"file"`
	Line int    `json:"line"`

	// LineText is only for the reader, and for those who show a report. A rule can cite a line, but it may judge only
	// what the reader has made of that line. TestOnlyTheReaderReadsText finds this field by its name.
	LineText string `json:"text"`
}

// NewQuote returns the quote of a line. The text must have no password.
func NewQuote(file string, line int, text string) Quote { return Quote{file, line, text} }

func (q Quote) String() string { return fmt.Sprintf("%s:%d: %s", q.File, q.Line, q.LineText) }

// Wording can be compared, but not read.
type Wording struct{ text string }

// Wording returns a value that is equal for lines that say the same.
func (q Quote) Wording() Wording { return Wording{q.LineText} }
