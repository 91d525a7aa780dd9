package config

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/node/redis/confline"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Parse reads redis-server's command line without the program's name: [file.conf] [-] [--directive value …]. A file comes first,
// then what stdin says if "-" asks for it, then the directives; the last one wins. readFile reads a file by its absolute path;
// nil means os.ReadFile. "--sentinel" among args makes it a sentinel's configuration.
//
// The error is a *FatalError or a *FileError. A nil stdin counts as empty.
func Parse(args []string, stdin io.Reader, readFile func(string) ([]byte, error)) (*Set, error) {
	return ParseFor(version.All, args, stdin, readFile)
}

// ParseFor is Parse for a server that speaks usual unless the directive speaks names another version.
func ParseFor(usual version.Version, args []string, stdin io.Reader, readFile func(string) ([]byte, error)) (*Set, error) {
	if readFile == nil {
		readFile = os.ReadFile
	}
	begin := func(v version.Version, file string) *loader {
		s := defaultOf(v)
		row := s.row("speaks")
		s.defaults[row], _ = s.parseValue(row, usual.String())
		s.values[row], s.file = s.defaults[row], file
		if slices.Contains(args, "--sentinel") {
			s.applySentinelDefaults()
		}
		return &loader{set: s, readFile: readFile, glob: filepath.Glob}
	}
	l := begin(version.All, "")
	content, err := l.readSources(args, stdin)
	if err != nil {
		return nil, err
	}
	// The version decides which directives exist, and any line may name it. So the text is read once more when it is known.
	l.continueOnError = true
	err = l.load(content)
	err = cmp.Or(l.firstErr, err)
	v, _ := version.Parse(l.set.String("speaks")) // the directive accepts nothing else
	if v != version.All {
		l = begin(v, l.set.file)
		err = l.load(content)
	}
	if fatal := (*FatalError)(nil); errors.As(err, &fatal) {
		fatal.Speaks = v
	}
	if err != nil {
		return nil, err
	}
	return l.set, nil
}

// readSources returns the text of the configuration file, of stdin and of the options, in that order.
func (l *loader) readSources(args []string, stdin io.Reader) (content string, err error) {
	rest := args
	if len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		rest = args[1:]
		if l.set.file, err = filepath.Abs(args[0]); err != nil {
			return "", &FileError{Path: args[0], Err: err}
		}
		if content, err = l.loadFile(l.set.file); err != nil {
			return "", err
		}
	}
	options, fromStdin := joinOptions(rest, len(rest) == len(args))
	if fromStdin && stdin != nil {
		typed, err := io.ReadAll(stdin)
		if err != nil {
			return "", &FileError{Path: "-", Err: err}
		}
		content += DropNULs(string(typed))
	}
	return content + "\n" + options, nil
}

// applySentinelDefaults sets the values that a sentinel starts with instead of the defaults.
func (s *Set) applySentinelDefaults() {
	s.isSentinel = true
	s.values[s.row("port")].n = 26379
	s.values[s.row("protected-mode")].n = 0
}

// joinOptions writes the arguments as lines of a configuration file. stdin reports whether "-" asks for standard input, which it
// does only as the first argument of all or as the last one. The argument after the name of a directive is its value even if it
// starts with "--", except for save and sentinel, which scripts pass without a value.
func joinOptions(args []string, first bool) (lines string, stdin bool) {
	var b strings.Builder
	named := true // the next argument may name a directive
	for i, arg := range args {
		last := i == len(args)-1
		if arg == "-" && (last || first && i == 0) {
			stdin = true
			continue
		}
		name, isName := strings.CutPrefix(arg, "--")
		if !named || !isName {
			b.WriteString(resp.Quote(arg) + " ")
			named = true
			continue
		}
		if b.Len() > 0 {
			b.WriteByte('\n')
		}
		b.WriteString(name + " ")
		words, _ := resp.SplitArgs(arg)
		named = len(words) != 1 // "--port 7000" as one argument is complete
		if named {
			continue
		}
		bare := last || strings.HasPrefix(args[i+1], "--")
		if bare && lowerASCII(arg) == "--save" {
			b.WriteString(`""`)
		}
		if bare && (lowerASCII(arg) == "--save" || lowerASCII(arg) == "--sentinel") {
			named = true
		}
	}
	return b.String(), stdin
}

// DropNULs removes what Redis loses by reading lines as C strings: the text from a NUL to the end of its line.
func DropNULs(s string) string {
	for {
		before, after, found := strings.Cut(s, "\x00")
		if !found {
			return s
		}
		_, after, _ = strings.Cut(after, "\n")
		s = before + after
	}
}

// loader adds lines to a Set.
type loader struct {
	set          *Set
	readFile     func(string) ([]byte, error)
	glob         func(string) ([]string, error)
	includeDepth int  // of includes
	sawSaveLine  bool // a save line has replaced the default save points
	afterInclude bool // the current text has had an include, so each save line replaces the earlier ones

	continueOnError bool  // a wrong line of the main text doesn't end the reading: a later one may name the version
	firstErr        error // what was wrong with the first such line
}

const maxIncludeDepth = 64

func (l *loader) loadFile(path string) (string, error) {
	content, err := l.readFile(l.set.InDir(path))
	if err != nil {
		return "", &FileError{Path: path, Err: err}
	}
	return DropNULs(string(content)), nil
}

// load reads one whole text: the main one or an included one.
func (l *loader) load(content string) error {
	for line := range confline.All(content) {
		if err := l.loadLine(line); err != nil {
			if !l.continueOnError || l.includeDepth > 0 {
				return err
			}
			l.firstErr = cmp.Or(l.firstErr, err)
		}
	}
	s := l.set
	if _, _, replica := s.ReplicaOf(); replica && s.Bool("cluster-enabled") {
		return &FatalError{Reason: "replicaof directive not allowed in cluster mode"}
	}
	hz := s.row("hz")
	s.values[hz] = s.clamp(hz, s.values[hz])
	return nil
}

func (l *loader) loadLine(split confline.Line) error {
	line := Line{Num: split.Num, Text: split.Text, Args: split.Words[1:]}
	mayJoin := split.Quotes == confline.Joined && l.set.version.Behaves(version.Valkey91)
	if split.Quotes != confline.Balanced && !mayJoin {
		return line.Fatal("Unbalanced quotes in configuration line")
	}
	return l.loadDirective(split.Words[0], line)
}

func (l *loader) loadDirective(name string, line Line) error {
	if row, known := l.set.rowByName[name]; known {
		return l.setTableDirective(row, line)
	}
	if retiredIn(l.set.version, name) && len(line.Args) == 1 {
		return nil
	}
	for _, d := range fileOnlyDirectives() {
		if d.name == name && d.minArgs <= len(line.Args) && (d.maxArgs < 0 || len(line.Args) <= d.maxArgs) {
			return d.load(l, name, line)
		}
	}
	if strings.Contains(name, ".") {
		return loadModuleDirective(line)
	}
	return line.Fatal("Bad directive or wrong number of arguments")
}

// setTableDirective sets a directive of the table.
func (l *loader) setTableDirective(row int, line Line) error {
	s := l.set
	d, args, old := s.directives[row], line.Args, s.values[row]
	switch {
	case d.flags&multiArg == 0 && len(args) != 1:
		return line.Fatal("wrong number of arguments")
	case d.flags&multiArg != 0 && len(args) == 1 && args[0] != "":
		args, _ = resp.SplitArgs(args[0]) // all arguments may stand in one pair of quotes
	}
	if d.name == "save" {
		if l.afterInclude || !l.sawSaveLine {
			old = value{}
		}
		l.sawSaveLine = l.sawSaveLine || !l.afterInclude // real servers don't count a line after an include
	}
	v, reason := d.kind.parse(old, args)
	if reason != "" {
		return line.Fatal(reason)
	}
	s.values[row] = v
	s.originByRow[row] = line
	return nil
}
