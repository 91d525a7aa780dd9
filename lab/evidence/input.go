package evidence

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"redislab/lab/say"
	"redislab/lab/secret"
	"redislab/lab/textfile"
)

// The limits of the input.
const (
	MaxBytes   = 4 << 30 // of all files, after decompression
	MaxFiles   = 10_000
	MaxEntries = 60_000 // beyond it, the busiest log loses its older half

	maxLineBytes   = 256 << 10 // a line of CLUSTER NODES can list 8192 ranges
	maxQuoteBytes  = 400
	maxSources     = 5_000
	maxPastedBytes = 32 << 20 // of memory for configuration and replies
)

// Input collects evidence. The zero value is ready to use.
type Input struct {
	files       []File
	sources     []*source
	bytes       int64
	entries     int
	pastedBytes int
}

// AddPaths reads files, and folders with all that is below them. Inside a folder it follows no links. It checks the size before it reads.
func (in *Input) AddPaths(paths ...string) error {
	var names []string
	var size int64
	for _, root := range paths {
		if info, err := os.Stat(root); err == nil && info.IsDir() {
			root += string(filepath.Separator) // it may be a link to a folder
		}
		err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			switch ext := filepath.Ext(name); {
			case err != nil:
				return readError(name, err)
			case d.IsDir() && name != root && d.Name() == ".git":
				return filepath.SkipDir
			case d.IsDir() || slices.Contains(names, name):
			case len(names)+len(in.files) >= MaxFiles:
				return say.Errorf("more than %d files: name only the folders with Redis's files", "文件超过 %d 个：请只给出存放 Redis 文件的文件夹", MaxFiles)
			case ext == ".rdb" || ext == ".aof" || strings.HasSuffix(name, ".aof.manifest") || name != root && !d.Type().IsRegular():
				in.files = append(in.files, File{Name: stripControls(name), Skipped: true})
			default:
				if info, err := os.Stat(name); err == nil {
					size += info.Size()
				}
				names = append(names, name)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	if in.bytes+size > MaxBytes {
		return tooLargeError()
	}
	for _, name := range names {
		f, err := os.Open(name)
		if err != nil {
			return readError(name, err)
		}
		if err := errors.Join(in.Add(name, f), f.Close()); err != nil {
			return err
		}
	}
	return nil
}

func tooLargeError() error {
	return say.Errorf("the input is larger than %d GB: give only the logs from around the incident", "输入超过了 %d GB：请只给出故障前后的日志", MaxBytes>>30)
}

func readError(name string, err error) error {
	if pathErr := (*fs.PathError)(nil); errors.As(err, &pathErr) {
		err = pathErr.Err // it would repeat the name
	}
	if errors.Is(err, fs.ErrNotExist) {
		return say.Errorf("%s: no such file or folder", "%s：文件或文件夹不存在", stripControls(name))
	}
	return say.Errorf("cannot read %s: %w", "无法读取 %s：%w", stripControls(name), err)
}

// Add reads one file, which may be compressed with gzip and may be in UTF-16. Quotes refer to it by name.
func (in *Input) Add(name string, r io.Reader) error {
	raw := bufio.NewReader(r)
	r = raw
	if magic, _ := raw.Peek(2); string(magic) == "\x1f\x8b" { // the first Read reports the error
		unzipped, err := gzip.NewReader(raw)
		if err != nil {
			return readError(name, err)
		}
		r = unzipped
	}
	f := fileReader{in: in, file: File{Name: stripControls(name)}, logs: map[logKey]*source{}}
	lines := bufio.NewReaderSize(textfile.NewReader(r), maxLineBytes)
	for isRest := false; ; {
		line, err := lines.ReadSlice('\n')
		if in.bytes += int64(len(line)); in.bytes > MaxBytes {
			return tooLargeError()
		}
		isCut := err == bufio.ErrBufferFull
		if len(line) > 0 && !isRest {
			f.file.Lines++
			f.readLine(line, isCut)
		}
		if isRest = isCut; err == io.EOF {
			break
		} else if err != nil && !isCut {
			return readError(name, err)
		}
	}
	f.endReply()
	in.files = append(in.files, f.file)
	return nil
}

// fileReader cuts one file into sources.
type fileReader struct {
	in   *Input
	file File

	logs       map[logKey]*source // the logs that the next line may continue
	lastProse  int                // the number of the last line that was neither blank nor from a log
	section    int                // how many fences and headings it has read
	lastPrefix []byte
	lastLabel  string

	pasted  *source  // the configuration or replies that the next line may continue
	prompt  string   // the address in the last prompt
	command []string // the last command after a prompt, in lower case but for a master's name
	reply   []Quote  // the strings of an array that hasn't ended yet
	isRaw   bool     // that array has one string a line, without numbers and quotes

	isCollected bool     // it has read CollectedHeader
	addrs       []string // that follow the header
}

var colourPattern = regexp.MustCompile("\x1b\\[[0-9;]*[mK]")

func (f *fileReader) readLine(line []byte, isCut bool) {
	line = bytes.TrimPrefix(bytes.TrimRight(line, "\r\n \t,"), []byte("\ufeff"))
	if bytes.IndexByte(line, 0x1b) >= 0 {
		line = colourPattern.ReplaceAll(line, nil)
	}
	understood := false
	if h, ok := parseLogHead(line); ok {
		f.endReply()
		understood = f.readLogLine(h)
	} else if bytes.HasSuffix(line, []byte(" scheduling shutdown...")) { // from a signal handler, in another format; a line about the shutdown follows
		understood = true
	} else if !isCut {
		understood = f.readPastedLine(string(line))
	}
	if !understood {
		f.notUnderstood(f.file.Lines)
	}
}

func (f *fileReader) notUnderstood(line int) {
	if f.file.NotUnderstood++; f.file.FirstNotUnderstood == 0 || line < f.file.FirstNotUnderstood {
		f.file.FirstNotUnderstood = line
	}
}

// newSource returns nil if there are too many sources.
func (f *fileReader) newSource(kind sourceKind) *source {
	if len(f.in.sources) >= maxSources {
		return nil
	}
	s := &source{kind: kind, file: f.file.Name}
	f.in.sources = append(f.in.sources, s)
	return s
}

// stripControls replaces whatever could control a terminal or reorder text, and invalid UTF-8.
func stripControls(text string) string {
	return strings.Map(func(r rune) rune {
		if r < ' ' || r > '~' && unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp) {
			return ' '
		}
		return r
	}, text)
}

// secretPattern matches the words after which a line may hold a password, and the rest of the line.
var secretPattern = regexp.MustCompile(
	`(?i)(` + secret.Directives + `|rename-command|args beginning with|unknown command|rediss?://|valkeys?://).*`)

// quotable returns a line as it may be shown. Only lines of known forms are ever quoted; this guards against what follows on such a line.
func quotable(text string) string {
	text = secretPattern.ReplaceAllString(stripControls(text), "$1 "+Hidden)
	if len(text) > maxQuoteBytes {
		text = strings.ToValidUTF8(text[:maxQuoteBytes], "") + "…"
	}
	return text
}
