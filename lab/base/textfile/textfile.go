// Package textfile reads hand-written text files, in the encodings that Notepad, PowerShell and other programs use. It returns the text, or
// an error in English and Chinese (see package say) that says what to do.
//
//	text, err := textfile.Read("plan.txt")
//	for line := range strings.Lines(text) {
//		keywords := strings.Fields(textfile.Plain(line))
//		…
//	}
//
// The manual doesn't show this package's names, so it promises nothing.
package textfile

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"redislab/lab/say"
)

const byteOrderMark = "\ufeff"

// Read returns the text of a file of up to [MaxSize] bytes, as [Decode] does. Its errors name the file and wrap those of the system, such
// as [fs.ErrNotExist].
func Read(path string) (string, error) {
	data, err := ReadBytes(path, MaxSize)
	if err != nil {
		return "", err
	}
	text, err := Decode(data)
	if err != nil {
		return "", say.Errorf("%s: %w", "%s：%w", path, err)
	}
	return text, nil
}

func readError(path string, err error) error {
	var pathErr *fs.PathError
	if errors.As(err, &pathErr) {
		err = pathErr.Err // the message names the file already
	}
	zh := "%s：无法读取：%w"
	switch info, statErr := os.Stat(path); {
	case statErr == nil && info.IsDir():
		return say.Errorf("%s: this is a folder, not a file", "%s：这是文件夹，不是文件", path)
	case errors.Is(err, fs.ErrNotExist):
		zh = "%[1]s：文件不存在"
	case errors.Is(err, fs.ErrPermission):
		zh = "%[1]s：没有读取权限"
	}
	return say.Errorf("%s: %w", zh, path, err)
}

// Decode returns the text in data, which is UTF-8 or UTF-16 in either byte order. Lines end in LF. Byte order marks are optional and
// are dropped at the start of every line, because concatenated files have several.
//
// Decode doesn't guess at legacy encodings such as GBK and Latin-1: a wrong guess would silently change names and passwords. Its error
// names the first line that it can't read.
func Decode(data []byte) (string, error) {
	if kind, ok := detectWordProcessorFormat(data); ok {
		return "", say.Errorf("line 1: this is %s, not plain text: save it as plain text in UTF-8",
			"第 1 行：这是%s，不是纯文本：请另存为 UTF-8 编码的纯文本", kind)
	}
	text, err := decodeUTF8(data)
	if order := utf16ByteOrder(data); order != nil {
		text, err = decodeUTF16(data, order)
	}
	if err != nil {
		return "", err
	}
	lines := splitLines(text)
	for i, line := range lines {
		lines[i] = strings.TrimLeft(line, byteOrderMark)
	}
	return strings.Join(lines, "\n"), nil
}

// detectWordProcessorFormat recognizes the formats that word processors save by default.
func detectWordProcessorFormat(data []byte) (kind say.Text, ok bool) {
	for _, format := range []struct{ magic, en, zh string }{
		{`{\rtf`, "a rich text (RTF) document", "富文本（RTF）文档"},
		{"PK\x03\x04", "an Office document (.docx, .xlsx) or a ZIP archive", " Office 文档（.docx、.xlsx）或 ZIP 压缩包"},
		{"\xd0\xcf\x11\xe0", "an Office document (.doc, .xls)", " Office 文档（.doc、.xls）"},
		{"%PDF-", "a PDF document", " PDF 文档"},
	} {
		if bytes.HasPrefix(data, []byte(format.magic)) {
			return say.Text{En: format.en, Zh: format.zh}, true
		}
	}
	return kind, false
}

func decodeUTF8(data []byte) (string, error) {
	valid := utf8Prefix(data, func(r rune) bool { return r != 0 })
	if len(valid) == len(data) {
		return valid, nil
	}
	// The first byte of appended UTF-16 is usually valid UTF-8, so look at it again.
	rest := data[max(len(valid)-1, 0):]
	if rest = rest[len(rest)%2:]; valid != "" && guessByteOrder(rest) != nil {
		return "", mixedEncodingError(valid)
	}
	if data[len(valid)] == 0 {
		return "", say.Errorf("line %d: the text has a NUL byte, so the file may be damaged: retype this line and save the file as UTF-8",
			"第 %d 行：含有 NUL 字节，文件可能已损坏：请重新输入这一行，并另存为 UTF-8", len(splitLines(valid)))
	}
	return "", encodingError(valid)
}

// utf8Prefix returns the longest prefix of data that is valid UTF-8 and has only runes that ok accepts.
func utf8Prefix(data []byte, ok func(rune) bool) string {
	n := 0
	for n < len(data) {
		r, size := utf8.DecodeRune(data[n:])
		if r == utf8.RuneError && size == 1 || !ok(r) {
			break
		}
		n += size
	}
	return string(data[:n])
}

// splitLines splits text at LF, CR LF and CR. CR CR LF, which a second conversion to Windows line endings leaves, counts once.
func splitLines(text string) []string {
	return strings.Split(strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n").Replace(text), "\n")
}

// encodingError reports that the bytes after the text before are unreadable.
func encodingError(before string) error {
	return say.Errorf("line %d: the text is not UTF-8 (it may be GBK or Latin-1, or damaged): save the file as UTF-8 (in Notepad: Save As, Encoding)",
		"第 %d 行：不是 UTF-8 编码（可能是 GBK、Latin-1，或文件已损坏）：请把文件另存为 UTF-8（记事本：另存为 → 编码）", len(splitLines(before)))
}

// mixedEncodingError reports that the encoding changes after the text before.
func mixedEncodingError(before string) error {
	return say.Errorf("line %d: the file mixes UTF-8 and UTF-16, which PowerShell's > and >> write: retype it from this line on and save it as UTF-8",
		"第 %d 行：文件混用了 UTF-8 和 UTF-16（PowerShell 的 > 和 >> 写入的是 UTF-16）：请从这一行起重新输入，并另存为 UTF-8", len(splitLines(before)))
}

// Plain replaces characters that look like ASCII, or like nothing. No-break, ideographic and other typographic spaces become spaces,
// zero-width characters are dropped, and full-width ASCII becomes ASCII. Tabs and line breaks stay.
//
// Use it for keywords and names, never for users' data: "，" in a Chinese value is meant as written.
func Plain(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r >= '！' && r <= '～':
			return r - '！' + '!'
		case unicode.Is(unicode.Zs, r):
			return ' '
		case unicode.Is(unicode.Cf, r):
			return -1
		}
		return r
	}, s)
}

// CutWord returns the first word of a line in its [Plain] form, and the rest as written, without the space around it. Any kind of space
// ends the word.
func CutWord(line string) (word, rest string) {
	blank := func(r rune) bool { return unicode.IsSpace(r) || unicode.Is(unicode.Cf, r) }
	line = strings.TrimSpace(strings.TrimLeftFunc(line, blank))
	if at := strings.IndexFunc(line, unicode.IsSpace); at >= 0 {
		return Plain(line[:at]), strings.TrimSpace(line[at:])
	}
	return Plain(line), ""
}

// Command returns a command line with its first word in [Plain] form. The arguments are data and stay as written, with one exception.
// If a no-break or ideographic space follows the first word, the writer separates words with that character, so it becomes a space
// wherever it isn't quoted.
func Command(line string) string {
	name, args := CutWord(line)
	if args == "" {
		return name
	}
	head := strings.TrimSuffix(strings.TrimSpace(line), args)
	separators := head[len(strings.TrimRightFunc(head, unicode.IsSpace)):]
	if strings.Trim(separators, " \t") == "" { // nothing to replace, and the pattern is slow on a huge line
		return name + " " + args
	}
	return name + " " + quotedOrSpacePattern.ReplaceAllStringFunc(args, func(s string) string {
		if strings.Contains(separators, s) {
			return " "
		}
		return s
	})
}

var quotedOrSpacePattern = regexp.MustCompile(`"(?:\\.|[^"\\])*"|'(?:\\'|[^'])*'|\p{Zs}`)
