package textfile

import (
	"bytes"
	"encoding/binary"
	"strings"
	"unicode"
	"unicode/utf16"
)

// UTF-8 read as UTF-16 is usually valid Chinese, and a few Chinese characters in UTF-16 can be valid UTF-8. These are the numbers of
// bytes from which valid UTF-8 no longer counts as a coincidence.
const (
	minUTF8BytesAtFileStart = 6  // at the start of a file without a byte order mark
	minUTF8BytesInUTF16     = 32 // at the start of a line in UTF-16
)

// utf16ByteOrder returns the byte order of data, or nil if data doesn't begin in UTF-16.
func utf16ByteOrder(data []byte) binary.ByteOrder {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		return binary.LittleEndian
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		return binary.BigEndian
	case len(data)%2 != 0, len(utf8Prefix(data, isTextRune)) >= minUTF8BytesAtFileStart:
		return nil
	}
	return guessByteOrder(data)
}

// guessByteOrder returns the byte order in which data has more ASCII characters, or nil if data doesn't look like UTF-16.
func guessByteOrder(data []byte) binary.ByteOrder {
	var best binary.ByteOrder
	bestScore := 0
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		score := 0
		for i := 0; i+1 < len(data); i += 2 {
			switch r := rune(order.Uint16(data[i:])); {
			case r == 0:
				return nil
			case r == '\n': // unambiguous, whereas "N" in one order is "一" in the other
				score += 100
			case r < unicode.MaxASCII && isTextRune(r):
				score++
			}
		}
		if score > bestScore {
			best, bestScore = order, score
		}
	}
	return best
}

func isTextRune(r rune) bool { return r >= ' ' || r == '\t' || r == '\n' || r == '\r' }

func decodeUTF16(data []byte, order binary.ByteOrder) (string, error) {
	var text strings.Builder
	for lineStart := true; len(data) > 0; {
		if lineStart && isUTF8Line(data, order) {
			return "", mixedEncodingError(text.String())
		}
		if len(data) < 2 {
			return "", encodingError(text.String())
		}
		r := rune(order.Uint16(data))
		data = data[2:]
		if utf16.IsSurrogate(r) && len(data) >= 2 {
			if pair := utf16.DecodeRune(r, rune(order.Uint16(data))); pair != unicode.ReplacementChar {
				r, data = pair, data[2:]
			}
		}
		if r == 0 || r == 0xfffe || utf16.IsSurrogate(r) { // 0xfffe is the mark of the other byte order
			return "", encodingError(text.String())
		}
		text.WriteRune(r)
		lineStart = r == '\n'
	}
	return text.String(), nil
}

// isUTF8Line reports whether data, the rest of a file that is read as UTF-16, begins with a line in UTF-8.
func isUTF8Line(data []byte, order binary.ByteOrder) bool {
	text := utf8Prefix(data, isTextRune)
	// As the high byte of a character, LF occurs only in Gurmukhi and Gujarati, where the first letter has it too.
	end := strings.IndexByte(text, '\n')
	highLF := end > 1 && (end%2 == 1) == (order == binary.LittleEndian)
	return highLF || len(text) >= minUTF8BytesInUTF16 || len(text) == len(data) && len(data)%2 != 0
}
