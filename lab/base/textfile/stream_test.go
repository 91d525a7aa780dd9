package textfile_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"redislab/lab/base/textfile"
)

func TestNewTextReader(t *testing.T) {
	want := strings.Repeat("ab 主 😀\r\n", 2000) // some pair lies across the end of a buffer
	for name, order := range map[string]binary.ByteOrder{"UTF-8": nil, "little-endian": binary.LittleEndian, "big-endian": binary.BigEndian} {
		data := []byte(want)
		if order != nil {
			data, _ = binary.Append(nil, order, utf16.Encode([]rune("x"+want))) // the type has a fixed size
		}
		got, err := io.ReadAll(textfile.NewReader(iotest.HalfReader(bytes.NewReader(data))))
		if err != nil || strings.TrimPrefix(string(got), "x") != want {
			t.Errorf("%s: %d bytes, %v; want the %d bytes of the text", name, len(got), err, len(want))
		}
	}
}
