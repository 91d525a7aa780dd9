package config

import (
	"errors"
	"strings"
)

// fileDirective is a directive that exists in configuration files only.
type fileDirective struct {
	name             string
	minArgs, maxArgs int // arguments; maxArgs < 0: any number
	effect           Effect
	load             func(l *loader, name string, line Line) error
}

func fileOnlyDirectives() []fileDirective {
	ignore := func(*loader, string, Line) error { return nil }
	return []fileDirective{
		{"include", 1, 1, Start, loadInclude},
		{"rename-command", 2, 2, Start, storeLine},
		{"user", 1, -1, Start, loadUserLine},
		{"loadmodule", 1, -1, Start, refuseModule},
		{"sentinel", 0, -1, Start, loadSentinelLine},
		// Redis 7.0 still takes these but does nothing with them.
		{"list-max-ziplist-entries", 1, 1, Kept, ignore},
		{"list-max-ziplist-value", 1, 1, Kept, ignore},
		{"lua-replicate-commands", 1, 1, Kept, ignore},
	}
}

// storeLine stores a line until the server asks for it.
func storeLine(l *loader, name string, line Line) error {
	l.set.lines[name] = append(l.set.lines[name], line)
	return nil
}

// loadInclude loads another file at once. The files that match a wildcard count as one text, as in Redis. It is no error if none
// matches.
func loadInclude(l *loader, _ string, line Line) error {
	if l.includeDepth++; l.includeDepth > maxIncludeDepth {
		return line.Fatal("includes are nested too deeply: does a file include itself?")
	}
	l.afterInclude = false
	defer func() {
		l.includeDepth--
		l.afterInclude = true
	}()
	path := cutAtNUL(line.Args[0])
	paths := []string{path}
	if strings.ContainsAny(path, "*?[") {
		_, err := l.loadFile(path)
		if errors.Is(err, ErrForbidden) {
			return err
		}
		if paths, err = l.glob(l.set.InDir(path)); err != nil {
			return nil // a malformed pattern matches nothing
		}
	}
	var all strings.Builder
	for _, p := range paths {
		if matchedDotFile(path, p) {
			continue
		}
		content, err := l.loadFile(p)
		if err != nil {
			return err
		}
		all.WriteString(content)
	}
	return l.load(all.String())
}

// matchedDotFile reports whether a wildcard matched a dot file, which glob(3) would leave out.
func matchedDotFile(pattern, path string) bool {
	base := func(s string) string { return s[strings.LastIndexByte(s, '/')+1:] }
	return pattern != path && strings.HasPrefix(base(path), ".") && !strings.HasPrefix(base(pattern), ".")
}

// refuseModule returns Redis's error for a module that cannot be loaded, because this server cannot load any.
func refuseModule(_ *loader, _ string, line Line) error {
	return line.Fatal("Can't load module from " + line.Args[0] + ": server aborting")
}

// loadModuleDirective handles "module.name value", which needs a module.
func loadModuleDirective(line Line) error {
	if len(line.Args) == 0 {
		return line.Fatal("Module config specified without value")
	}
	return line.Fatal("Module Configuration detected without loadmodule directive or no ApplyConfig call: aborting")
}

func loadSentinelLine(l *loader, name string, line Line) error {
	switch {
	case len(line.Args) == 0:
		return nil // "--sentinel" on the command line ends up here
	case !l.set.isSentinel:
		return line.Fatal("sentinel directive while not in sentinel mode")
	}
	return storeLine(l, name, line)
}
