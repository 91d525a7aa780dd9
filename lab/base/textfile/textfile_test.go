package textfile_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"redislab/lab/base/textfile"
	"redislab/lab/say"
)

func encodeUTF16(order binary.AppendByteOrder, text string) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

func utf16LE(text string) string { return encodeUTF16(binary.LittleEndian, text) }
func utf16BE(text string) string { return encodeUTF16(binary.BigEndian, text) }

func TestDecodeText(t *testing.T) {
	for _, want := range []string{"", "x", "redis2026", "redis2026\n", "王芳\n张伟\n", "一一\n", "# 上不上\n\n上\n马上，é 😀\ufffd\n\ta\ufeffb"} {
		for _, eol := range []string{"\n", "\r\n", "\r", "\r\r\n", "\r\n\ufeff"} {
			for _, mark := range []string{"", "\ufeff"} {
				text := mark + strings.ReplaceAll(want, "\n", eol)
				if text == "一一\r" { // equally valid in both byte orders
					continue
				}
				for _, data := range []string{text, utf16LE(text), utf16BE(text)} {
					if got, err := textfile.Decode([]byte(data)); got != want || err != nil {
						t.Errorf("Decode(%q) = %q, %v; want %q", data, got, err, want)
					}
				}
			}
		}
	}
}

func TestDecodeNamesTheProblem(t *testing.T) {
	for _, tt := range []struct {
		data string
		line int
		says string // in both languages
	}{
		{"a\r\n\xcd\xf5\xb7\xbc\r\n", 2, "GBK"},
		{"a\rb\rcaf\xe9", 3, "Latin-1"},
		{`{\rtf1\ansi redis2026}`, 1, "RTF"},
		{"PK\x03\x04\x14\x00", 1, ".docx"},
		{"redis2026\n" + utf16LE("more\r\n"), 2, "PowerShell"},
		{"redis2026\r\n" + utf16LE("more\r\n"), 2, "PowerShell"},
		{"redis2026\r\n" + utf16LE("\ufeff王芳\r\n"), 2, "PowerShell"},
		{"redis202" + utf16LE("more\r\n"), 1, "PowerShell"},
		{"ab\r\n" + utf16LE("more\r\n"), 1, "PowerShell"},
		{utf16LE("\ufeffa\r\n") + "more\r\n", 2, "PowerShell"},
		{utf16LE("\ufeffa\r\n") + "more\n", 2, "PowerShell"},
		{utf16LE("\ufeffa\nb") + "\x3d\xd8", 2, "UTF-8"},
		{utf16LE("\ufeffa\nb") + "c", 2, "UTF-8"},
		{"\xff\xfe\x00\x00a\x00\x00\x00", 1, "UTF-8"},
		{"line one\n\x00\x00\x00\x00", 2, "NUL"},
	} {
		got, err := textfile.Decode([]byte(tt.data))
		if err == nil {
			t.Errorf("Decode(%q) = %q, want an error", tt.data, got)
			continue
		}
		for lang, line := range map[say.Lang]string{say.En: "line %d:", say.Zh: "第 %d 行"} {
			if text := say.In(lang, err); !strings.HasPrefix(text, fmt.Sprintf(line, tt.line)) || !strings.Contains(text, tt.says) {
				t.Errorf("Decode(%q): %s; want line %d and %q", tt.data, text, tt.line, tt.says)
			}
		}
	}
}

func TestReadText(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "a.txt")
	if _, err := textfile.Read(path); !errors.Is(err, fs.ErrNotExist) || say.In(say.Zh, err) != path+"：文件不存在" {
		t.Errorf("a missing file: %v; want fs.ErrNotExist, also in Chinese", err)
	}
	if _, err := textfile.Read(dir); err == nil || !strings.Contains(err.Error(), "folder") {
		t.Errorf("a folder: %v, want an error containing %q", err, "folder")
	}
	for data, want := range map[string]string{utf16LE("\ufeffa\r\n"): "a\n<nil>", "\xe9": path + ": line 1"} {
		if err := os.WriteFile(path, []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(textfile.Read(path)); !strings.HasPrefix(got, want) {
			t.Errorf("%q: got %q, want %q", data, got, want)
		}
	}
}

func TestPlainText(t *testing.T) {
	if got, want := textfile.Plain("\ufeffｎｏｄｅ－１＞\u00a0王\u200b芳\u3000！～。\t\n"), "node-1> 王芳 !~。\t\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestCutWord(t *testing.T) {
	if word, rest := textfile.CutWord("\u200b ＳＥＴ\u3000\tk 好，\u3000好 "); word != "SET" || rest != "k 好，\u3000好" {
		t.Errorf("got %q and %q; want word = %q, rest = %q", word, rest, "SET", "k 好，\u3000好")
	}
}

func TestCommandText(t *testing.T) {
	for line, want := range map[string]string{
		"ＰＩＮＧ\u00a0":                              "PING",
		"SET 键：１ 你好，\u3000世界！":                    "SET 键：１ 你好，\u3000世界！",
		"SET\u00a0k\u00a0a\u3000b":                "SET k a\u3000b",
		"SET\u3000'a\u3000b'\u3000\"\\\"\u3000\"": "SET 'a\u3000b' \"\\\"\u3000\"",
		"SET\tk \xb1\xea":                         "SET k \xb1\xea",
	} {
		if got := textfile.Command(line); got != want {
			t.Errorf("Command(%q) = %q, want %q", line, got, want)
		}
	}
}
