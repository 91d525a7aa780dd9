package reading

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
	"time"
	"unicode"

	"redislab/lab/base/lineends"
	"redislab/lab/base/seal"
	"redislab/lab/base/textfile"
	"redislab/lab/evidence/carry"
	"redislab/lab/evidence/configcheck"
	"redislab/lab/evidence/internal/sentence"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
)

// The limits of the input.
const (
	MaxBytes   = 4 << 30 // of all files, after decompression
	MaxFiles   = 10_000
	MaxEntries = 60_000 // beyond it, the busiest log loses its older half

	maxLineBytes   = 256 << 10 // a line of CLUSTER NODES can list 8192 ranges
	maxQuoteBytes  = 400
	maxSources     = 5_000
	maxPastedBytes = 64 << 20 // of memory for configuration and replies
)

// Reader cuts files and replies into sources.
type Reader struct {
	Lines   *LineIndex             // required
	Skip    func(path string) bool // reports whether AddPaths is to leave a file out; may be nil
	Checker configcheck.Checker    // finds the lines that keep a server from starting; may be nil

	aclFiles     []*rawSource
	wholeConfigs []wholeConfig
	filter       carry.Filter
	files        []state.File
	sources      []*rawSource
	bytes        int64
	entries      int
	pastedBytes  int
	warnings     warnings
	errors       seenErrors
	unanswered   []state.Unanswered
	template     rawLine   // the first line with a placeholder in place of a value
	zone         *int      // the first that a line states, in minutes east of UTC
	yearless     time.Time // of the last line without a year

	hostZone *time.Duration // that follows LogHeader
}

// AddPaths reads files, and folders with all that is below them. Inside a folder it follows no links. It checks the
// size before it reads.
func (in *Reader) AddPaths(paths ...string) error {
	var names []string
	var size int64
	isListed := map[string]bool{}
	defer in.dropExamples(paths)
	for _, root := range paths {
		if info, err := os.Stat(root); err == nil && info.IsDir() {
			root += string(filepath.Separator) // it may be a link to a folder
		}
		err := filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
			switch ext := filepath.Ext(name); {
			case err != nil && d == nil:
				return readError(name, err)
			case err != nil:
				in.addUnreadable(name, err)
			case d.IsDir() && name != root && d.Name() == ".git":
				return filepath.SkipDir
			case d.IsDir() || isListed[name] || in.Skip != nil && in.Skip(name):
			case seal.IsBackup(name) && !slices.Equal(paths, []string{name}): // an old report would look like a log
			case len(names)+len(in.files) >= MaxFiles:
				return say.Errorf("more than %d files: name only the folders with Redis's files",
					"文件超过 %d 个：请只给出存放 Redis 文件的文件夹", MaxFiles)
			case ext == ".rdb" || ext == ".aof" || strings.HasSuffix(name, ".aof.manifest") ||
				name != root && !d.Type().IsRegular():
				in.files = append(in.files, state.File{Name: StripControls(name), Skipped: true})
			default:
				if info, err := os.Stat(name); err == nil {
					size += info.Size()
				}
				names, isListed[name] = append(names, name), true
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
			in.addUnreadable(name, err)
			continue
		}
		if err := errors.Join(in.Add(name, f), f.Close()); err != nil {
			return err
		}
	}
	return nil
}

func (in *Reader) addUnreadable(name string, err error) {
	in.files = append(in.files, state.File{Name: StripControls(name), Error: errorText(readError(name, err))})
}

func errorText(err error) sentence.Text {
	return sentence.Text{En: err.Error(), Zh: say.In(say.Zh, err)}
}

var documentPattern = regexp.MustCompile(`(?i)\.(md|markdown|rst|adoc|html|example|sample|orig|bak)$|(^|` +
	`[/\\])readme[^/\\]*$`)

// IsDocument reports whether a file's name is that of a manual, an example or a backup.
func IsDocument(path string) bool { return documentPattern.MatchString(path) }

// dropExamples forgets the configurations in documents that the caller hasn't named, if the input has real ones.
func (in *Reader) dropExamples(named []string) {
	if slices.ContainsFunc(in.sources, func(s *rawSource) bool {
		return (s.Kind == state.ConfigSource || s.IsCollected) && !IsDocument(s.File)
	}) {
		in.sources = slices.DeleteFunc(in.sources, func(s *rawSource) bool {
			return s.Kind == state.ConfigSource && IsDocument(s.File) && !slices.Contains(named, s.File)
		})
	}
}

func tooLargeError() error {
	return say.Errorf("the input is larger than %d GB: give only the logs from around the incident",
		"输入超过了 %d GB：请只给出故障前后的日志", MaxBytes>>30)
}

func readError(name string, err error) error {
	if pathErr := (*fs.PathError)(nil); errors.As(err, &pathErr) {
		err = pathErr.Err // it would repeat the name
	}
	if errors.Is(err, fs.ErrNotExist) {
		return say.Errorf("%s: no such file or folder", "%s：文件或文件夹不存在", StripControls(name))
	}
	return say.Errorf("cannot read %s: %w", "无法读取 %s：%w", StripControls(name), err)
}

// Add reads one file, which may be compressed with gzip, be in UTF-16 or end its lines in CR. Quotes refer to it by
// name. If the file is damaged, Add keeps what precedes the damage and sets File.Error.
func (in *Reader) Add(name string, r io.Reader) error {
	f := in.newFileReader(name)
	f.text.isDropped = in.Checker == nil
	err := f.read(r)
	if !f.holdsHalfLine() {
		f.readLine(f.held)
	}
	f.endReply()
	f.endCheckedNode()
	if in.bytes > MaxBytes {
		return tooLargeError()
	}
	if err == io.EOF && f.isCutOff() {
		err = io.ErrUnexpectedEOF
		f.distrustLastReply()
	}
	if err != io.EOF {
		f.file.Error = errorText(readError(name, err))
	}
	if len(f.directives) > 0 && f.directives[0].Name == "user" {
		in.aclFiles = append(in.aclFiles, &rawSource{Source: &state.Source{File: f.file.Name, Directives: f.directives}})
	}
	f.keepWholeConfig()
	in.files = append(in.files, f.file)
	return nil
}

func (in *Reader) newFileReader(name string) *fileReader {
	return &fileReader{in: in, file: state.File{Name: StripControls(name)},
		logs: map[logKey]*rawSource{}, latest: map[string]*rawSource{}}
}

// countingReader ends when the input is too large, and keeps returning its first error.
type countingReader struct {
	io.Reader
	in  *Reader
	err error
}

func (r *countingReader) Read(p []byte) (n int, err error) {
	if r.err == nil {
		n, r.err = r.Reader.Read(p)
	}
	if r.in.bytes += int64(n); r.in.bytes > MaxBytes {
		r.err = io.EOF
	}
	return n, r.err
}

// read returns io.EOF if it has read the whole file.
func (f *fileReader) read(r io.Reader) (err error) {
	raw := bufio.NewReader(r)
	r = raw
	if magic, _ := raw.Peek(2); string(magic) == "\x1f\x8b" { // the first Read reports the error
		if r, err = gzip.NewReader(raw); err != nil {
			return err
		}
	}
	r, f.text.wasCROnly = lineends.NewReader(textfile.NewReader(&countingReader{Reader: r, in: f.in}))
	if r, err = f.readExport(bufio.NewReaderSize(r, maxLineBytes)); err != nil {
		return err
	}
	lines := bufio.NewReaderSize(r, maxLineBytes)
	for isRest := false; ; {
		line, err := lines.ReadSlice('\n')
		isCut := err == bufio.ErrBufferFull
		f.text.add(line)
		if len(line) > 0 && !isRest {
			f.file.Lines++
			f.pushLine(line, isCut)
			f.held.lacksEnd = err == io.EOF
		}
		if isRest = isCut; err != nil && !isCut {
			return err
		}
	}
}

// fileReader cuts one file into sources.
type fileReader struct {
	in   *Reader
	file state.File
	text fileText

	line        int          // the number of the line that is being read
	held        physicalLine // the line that the next one may continue
	spare       []byte       // the buffer of the line before it
	widest      int          // the longest piece of a log line so far
	wrapWidth   int          // of the last piece that was continued
	isRagged    bool         // such pieces differ in width
	recordLabel string       // the node that the fields of an export name
	isInDump    bool
	dumpLabel   string

	latest     map[string]*rawSource // by label: the log that was continued last
	logs       map[logKey]*rawSource // the logs that the next line may continue
	lastProse  int                   // the number of the last line that was neither blank nor from a log
	section    int                   // how many fences and headings it has read
	lastPrefix []byte
	lastLabel  string
	isStern    bool // that label is followed by a container's name

	label      string // in the prefix of the pasted line
	promptRun  int
	isFiltered bool              // the last command's output went through grep or the like
	users      []string          // from a reply to ACL USERS; they may be secret, so no source keeps them
	directives []carry.Directive // that no source has yet
	isTemplate bool              // the directives have placeholders
	shell      string            // what stood before redis-cli in the last command
	checked    rawLine           // the node of redis-cli --cluster check whose lines haven't ended yet
	pasted     *rawSource        // the configuration or replies that the next line may continue
	prompt     string            // the address in the last prompt
	command    []string          // the last command after a prompt, in lower case but for a master's name
	reply      []rawLine         // the strings of an array that hasn't ended yet
	isRaw      bool              // that array has one string a line, without numbers and quotes

	isCollected bool     // it has read CollectedHeader
	addrs       []string // that follow the header
	logAddr     string   // that follows LogHeader
	missingEnds int      // how often CollectedEndNotice has come without CollectedEnd
}

var colourPattern = regexp.MustCompile("\x1b\\[[0-9;]*[mK]")

func cleanLine(line []byte) []byte {
	line = bytes.TrimPrefix(trimRight(plainSpaces(line), "\r\n \t"), []byte("\ufeff"))
	if bytes.IndexByte(line, 0x1b) >= 0 {
		line = colourPattern.ReplaceAll(line, nil)
	}
	return line
}

// plainSpaces undoes what web pages and chat programs do to a log's spaces.
func plainSpaces(line []byte) []byte {
	// These bytes begin all such characters. Looking for them spares a large log the decoding.
	mayHaveAny := bytes.IndexByte(line, 0xc2) >= 0 || bytes.IndexByte(line, 0xe2) >= 0 || bytes.IndexByte(line, 0xe3) >= 0
	if !mayHaveAny {
		return line
	}
	return bytes.Map(func(r rune) rune {
		switch {
		case unicode.Is(unicode.Zs, r):
			return ' '
		case r == '\u200b': // it has no width
			return -1
		}
		return r
	}, line)
}

// nextHeadPattern finds the head of another log line within a message.
var nextHeadPattern = regexp.MustCompile(`(\d+:[MSXC]|\[\d+\]) \d\d \w{3} (\d{4} )?\d\d:\d\d:\d\d\.\d{3} `)

func (f *fileReader) readLine(l physicalLine) {
	f.line = l.number
	line := bytes.TrimRight(l.text, ",")
	// Valkey's and Docker's need no decoder
	isOwnJSON := l.isLog && (len(l.head.prefix) == 0 ||
		string(l.head.prefix) == `{"log":"` && bytes.HasSuffix(line, []byte(`Z"}`)))
	if !isOwnJSON && bytes.HasPrefix(line, []byte("{")) && bytes.HasSuffix(line, []byte("}")) &&
		f.readJSON(line, l.number) > 0 {
		return
	}
	if !l.isLog {
		line = unescape(line)
		l.head, l.isLog = parseLogHead(line)
	}
	understood := true
	switch h := l.head; {
	case l.isLog:
		f.endReply()
		for h.message = unescape(h.message); hasClock(h.message); { // several lines may have been joined
			at := nextHeadPattern.FindIndex(h.message)
			if at == nil {
				break
			}
			next, ok := parseDefaultHead(h.message[at[0]:])
			if !ok {
				break
			}
			h.message, next.prefix = bytes.TrimSpace(h.message[:at[0]]), h.prefix
			understood = f.readLogLine(h) && understood
			h = next
		}
		understood = f.readLogLine(h) && understood
	case bytes.HasSuffix(line, []byte(" scheduling shutdown...")):
		// from a signal handler, in another format; a line about the shutdown follows
	default:
		understood = f.readPastedLine(string(line), l.isCut)
	}
	if !understood {
		f.file.AddNotUnderstood(l.number, 1)
	}
}

// hasClock is a cheap test for the end of a time of day.
func hasClock(text []byte) bool {
	for i := bytes.IndexByte(text, ':') + 6; i >= 6 && i < len(text); i++ {
		if text[i] == '.' && text[i-3] == ':' && text[i-6] == ':' {
			return true
		}
	}
	return false
}

// overflow records that a limit kept a part of the file from being read.
func (f *fileReader) overflow() {
	if f.file.Error.En == "" {
		f.file.Error = sentence.Text(say.Textf("%s: too many nodes or replies, from line %d on", "%s：从第 %d 行起，节点或回复过多",
			f.file.Name, f.line))
	}
}

// newSource returns nil if there are too many sources.
func (f *fileReader) newSource(kind state.SourceKind) *rawSource {
	if len(f.in.sources) >= maxSources {
		f.overflow()
		return nil
	}
	s := &rawSource{Source: &state.Source{Kind: kind, File: f.file.Name}}
	f.in.sources = append(f.in.sources, s)
	return s
}
