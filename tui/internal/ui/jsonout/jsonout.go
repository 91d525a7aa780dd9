// Package jsonout writes JSON that is safe to print on a terminal. Package json leaves DEL, the C1 controls and
// characters such as U+202E raw. This package writes them as \uXXXX, so every value stays the same.
//
//	err := jsonout.NewEncoder(os.Stdout).Encode(report)
package jsonout

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"redislab/node/resp"
)

// NewEncoder is like json.NewEncoder.
func NewEncoder(w io.Writer) *json.Encoder { return json.NewEncoder(writer{w}) }

// writer relies on an encoder writing each document in one piece.
type writer struct{ io.Writer }

func (w writer) Write(document []byte) (int, error) {
	if _, err := io.WriteString(w.Writer, Escape(string(document))); err != nil {
		return 0, err
	}
	return len(document), nil
}

// Escape returns a JSON document with the same values, and without raw controls in its strings.
func Escape(document string) string {
	var b strings.Builder
	for _, r := range document {
		if r > '~' && resp.IsControl(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}
