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
	"time"
	"unicode"

	"redislab/lab/internal/carry"
	"redislab/lab/internal/seal"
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
	maxPastedBytes = 64 << 20 // of memory for configuration and replies
)

// Input collects evidence. The zero value is ready to use.
type Input struct {
	// Skip, if set, reports whether AddPaths is to leave a file out.
	Skip func(path string) bool

	// Today, if set, is the day whose times a summary gives without a date. Otherwise that is the last day of the evidence.
	Today time.Time

	// IsPractice says that the nodes are somebody's own processes on one machine, as in a tutorial. Then hosts aren't judged, and a
	// finding has a short cure in place of a procedure that protects data.
	IsPractice bool

	// Checker, if set, finds the lines of configuration files that keep a server from starting.
	// Without it, a report can miss a misspelled directive or an invalid value.
	Checker ConfigChecker

	// Observations has what a watcher knows about nodes beyond their replies.
	Observations []Observation

	aclFiles     []*source
	wholeConfigs []wholeConfig
	filter       carry.Filter
	files        []File
	sources      []*source
	bytes        int64
	entries      int
	pastedBytes  int
	warnings     warnings
	errors       seenErrors
	unanswered   []Quote   // "ADDR: reason", of the nodes that collect didn't reach
	template     Quote     // the first line with a placeholder in place of a value
	zone         *int      // the first that a line states, in minutes east of UTC
	yearless     time.Time // of the last line without a year

	hostZone *time.Duration // that follows LogHeader
}

// AddPaths reads files, and folders with all that is below them. Inside a folder it follows no links. It checks the size before it reads.
func (in *Input) AddPaths(paths ...string) error {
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
				return say.Errorf("more than %d files: name only the folders with Redis's files", "文件超过 %d 个：请只给出存放 Redis 文件的文件夹", MaxFiles)
			case ext == ".rdb" || ext == ".aof" || strings.HasSuffix(name, ".aof.manifest") || name != root && !d.Type().IsRegular():
				in.files = append(in.files, File{Name: stripControls(name), Skipped: true})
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

func (in *Input) addUnreadable(name string, err error) {
	in.files = append(in.files, File{Name: stripControls(name), Error: errorText(readError(name, err))})
}

func errorText(err error) Text { return Text{err.Error(), say.In(say.Zh, err)} }

var documentPattern = regexp.MustCompile(`(?i)\.(md|markdown|rst|adoc|html|example|sample|orig|bak)$|(^|[/\\])readme[^/\\]*$`)

// IsDocument reports whether a file's name is that of a manual, an example or a backup.
func IsDocument(path string) bool { return documentPattern.MatchString(path) }

// dropExamples forgets the configurations in documents that the caller hasn't named, if the input has real ones.
func (in *Input) dropExamples(named []string) {
	if slices.ContainsFunc(in.sources, func(s *source) bool { return (s.kind == configSource || s.isCollected) && !IsDocument(s.file) }) {
		in.sources = slices.DeleteFunc(in.sources, func(s *source) bool {
			return s.kind == configSource && IsDocument(s.file) && !slices.Contains(named, s.file)
		})
	}
}

// checkUsable returns an error if the input has nothing from Redis.
func (in *Input) checkUsable() error {
	isAlarming := in.errors.mentionRedis && len(in.warnings.groups) > 0 && in.template.Line == 0
	if len(in.sources)+len(in.unanswered)+len(in.relevantErrors())+len(in.Observations) > 0 || isAlarming {
		return nil
	}
	if q := in.template; q.Line > 0 {
		return say.Errorf("%s:%d has a placeholder, like a template or a script: give logs or rendered files, or run `redislab collect` on the live nodes",
			"%s:%d 含有占位符，像是模板或脚本：请提供日志或渲染后的文件，或对运行中的节点执行 `redislab collect`", q.File, q.Line)
	}
	for _, f := range in.files {
		if f.Error.En != "" {
			return say.Errorf("%s", "%s", say.Text(f.Error))
		}
	}
	return say.Errorf("found nothing from Redis that it can judge: run `redislab collect`, or give logs, redis.conf, sentinel.conf, nodes.conf, "+
		"or the output of INFO, ROLE, CLUSTER NODES or SENTINEL MASTERS",
		"输入里没有可以分析的 Redis 内容：请运行 `redislab collect`，或提供日志、redis.conf、sentinel.conf、nodes.conf，或 INFO、ROLE、CLUSTER NODES、SENTINEL MASTERS 的输出")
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
// If the file is damaged, Add keeps what precedes the damage and sets File.Error.
func (in *Input) Add(name string, r io.Reader) error {
	f := in.newFileReader(name)
	f.text.isDropped = in.Checker == nil
	err := f.read(r)
	f.readLine(f.held)
	f.endReply()
	f.endCheckedNode()
	if in.bytes > MaxBytes {
		return tooLargeError()
	}
	if err == io.EOF && f.isCutOff() {
		err = io.ErrUnexpectedEOF
		if f.pasted != nil {
			f.pasted.isCollected = false
		}
	}
	if err != io.EOF {
		f.file.Error = errorText(readError(name, err))
	}
	if len(f.directives) > 0 && f.directives[0].Name == "user" {
		in.aclFiles = append(in.aclFiles, &source{file: f.file.Name, directives: f.directives})
	}
	f.keepWholeConfig()
	in.files = append(in.files, f.file)
	return nil
}

func (in *Input) newFileReader(name string) *fileReader {
	return &fileReader{in: in, file: File{Name: stripControls(name)},
		logs: map[logKey]*source{}, latest: map[string]*source{}}
}

// countingReader ends when the input is too large, and keeps returning its first error.
type countingReader struct {
	io.Reader
	in  *Input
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
	if r, err = f.readExport(bufio.NewReaderSize(textfile.NewReader(&countingReader{Reader: r, in: f.in}), maxLineBytes)); err != nil {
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
		}
		if isRest = isCut; err != nil && !isCut {
			return err
		}
	}
}

// fileReader cuts one file into sources.
type fileReader struct {
	in   *Input
	file File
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

	latest     map[string]*source // by label: the log that was continued last
	logs       map[logKey]*source // the logs that the next line may continue
	lastProse  int                // the number of the last line that was neither blank nor from a log
	section    int                // how many fences and headings it has read
	lastPrefix []byte
	lastLabel  string
	isStern    bool // that label is followed by a container's name

	label      string // in the prefix of the pasted line
	promptRun  int
	directives []carry.Directive // that no source has yet
	isTemplate bool              // the directives have placeholders
	shell      string            // what stood before redis-cli in the last command
	checked    Quote             // the node of redis-cli --cluster check whose lines haven't ended yet
	pasted     *source           // the configuration or replies that the next line may continue
	prompt     string            // the address in the last prompt
	command    []string          // the last command after a prompt, in lower case but for a master's name
	reply      []Quote           // the strings of an array that hasn't ended yet
	isRaw      bool              // that array has one string a line, without numbers and quotes

	isCollected bool     // it has read CollectedHeader
	addrs       []string // that follow the header
	logAddr     string   // that follows LogHeader
	missingEnds int      // how often CollectedEndNotice has come without CollectedEnd
}

var colourPattern = regexp.MustCompile("\x1b\\[[0-9;]*[mK]")

func cleanLine(line []byte) []byte {
	line = bytes.TrimPrefix(trimRight(line, "\r\n \t"), []byte("\ufeff"))
	if bytes.IndexByte(line, 0x1b) >= 0 {
		line = colourPattern.ReplaceAll(line, nil)
	}
	return line
}

// nextHeadPattern finds the head of another log line within a message.
var nextHeadPattern = regexp.MustCompile(`(\d+:[MSXC]|\[\d+\]) \d\d \w{3} (\d{4} )?\d\d:\d\d:\d\d\.\d{3} `)

func (f *fileReader) readLine(l physicalLine) {
	f.line = l.number
	line := bytes.TrimRight(l.text, ",")
	isOwnJSON := l.isLog && (len(l.head.prefix) == 0 || string(l.head.prefix) == `{"log":"` && bytes.HasSuffix(line, []byte(`Z"}`))) // Valkey's and Docker's need no decoder
	if !isOwnJSON && bytes.HasPrefix(line, []byte("{")) && bytes.HasSuffix(line, []byte("}")) && f.readJSON(line, l.number) > 0 {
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
	case bytes.HasSuffix(line, []byte(" scheduling shutdown...")): // from a signal handler, in another format; a line about the shutdown follows
	default:
		understood = f.readPastedLine(string(line), l.isCut)
	}
	if !understood {
		f.file.notUnderstood(l.number, 1)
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

func (f *File) notUnderstood(line, count int) {
	if f.NotUnderstood += count; f.FirstNotUnderstood == 0 || line < f.FirstNotUnderstood {
		f.FirstNotUnderstood = line
	}
}

// overflow records that a limit kept a part of the file from being read.
func (f *fileReader) overflow() {
	if f.file.Error.En == "" {
		f.file.Error = textf("%s: too many nodes or replies, from line %d on", "%s：从第 %d 行起，节点或回复过多", f.file.Name, f.line)
	}
}

// newSource returns nil if there are too many sources.
func (f *fileReader) newSource(kind sourceKind) *source {
	if len(f.in.sources) >= maxSources {
		f.overflow()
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
	`(?i)(` + secret.Directives + `|rename-command|args beginning with|rediss?://|valkeys?://|` +
		`unknown command(?:\W+(?:config|client|cluster|sentinel|hello|select|info|keys|p?sync|replicaof|slaveof)['\x60])?).*`)

// mayHaveSecret is a cheap test that every match of secretPattern passes.
func mayHaveSecret(text string) bool {
	upper := strings.ToUpper(text)
	return slices.ContainsFunc([]string{"PASS", "AUTH", "COMMAND", "ARGS", "://"}, func(part string) bool { return strings.Contains(upper, part) })
}

// quotable returns a line as it may be shown. A line of an unknown form needs more care: see listWarnings.
func quotable(text string) string {
	if text = stripControls(text); mayHaveSecret(text) {
		text = secretPattern.ReplaceAllString(text, "$1 "+Hidden)
	}
	if len(text) > maxQuoteBytes {
		text = strings.ToValidUTF8(text[:maxQuoteBytes], "") + "…"
	}
	return text
}
