package inproc

import (
	"errors"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/node/engine/config"
	"redislab/node/machine/sentinel"
	"redislab/node/redis/confline"
	"redislab/node/redis/version"
)

// CheckConfig implements [backend.ConfigChecker] with the parser that the nodes start with.
func (*Backend) CheckConfig(v version.Version, isSentinel bool, lines []string) (refused []view.ConfigError) {
	const maxErrors = 20
	lines = slices.Clone(lines)
	for i, line := range lines {
		if dependsOnMachine(line) {
			lines[i] = ""
		}
	}
	for len(refused) < maxErrors { // a server stops at its first error, so each round removes one line
		e, isLast := firstConfigError(v, isSentinel, lines)
		if e.Reason != "" {
			refused = append(refused, e)
		}
		if isLast || e.Line < 1 || e.Line > len(lines) {
			break
		}
		lines[e.Line-1] = ""
	}
	return refused
}

var moduleSettingPattern = regexp.MustCompile(`^[\w-]+\.[\w.-]+$`)

// dependsOnMachine reports whether a real server may take a line that our node can't: it has no modules and no jemalloc.
func dependsOnMachine(line string) bool {
	name := confline.Parse(line).Name()
	return moduleSettingPattern.MatchString(name) ||
		slices.Contains([]string{"include", "loadmodule", "activedefrag"}, name)
}

// firstConfigError returns no Reason for a good configuration. isLast reports that any further error would only follow from this one.
func firstConfigError(v version.Version, isSentinel bool, lines []string) (_ view.ConfigError, isLast bool) {
	args := []string{"-"}
	if isSentinel {
		args = append(args, "--sentinel")
	}
	noFiles := func(string) ([]byte, error) { return nil, config.ErrForbidden }
	set, err := config.ParseFor(v, args, strings.NewReader(strings.Join(lines, "\n")), noFiles)
	if fatal := (*config.FatalError)(nil); errors.As(err, &fatal) {
		return view.ConfigError{Line: fatal.Line, Reason: fatal.Reason}, false
	} else if err != nil {
		return view.ConfigError{}, true
	}
	var directives []sentinel.Directive
	for _, line := range set.SentinelLines() {
		directives = append(directives, sentinel.Directive{Args: line.Args, Line: line.Num})
	}
	_, err = sentinel.Load(directives, sentinel.Config{Speaks: v})
	if bad := (*sentinel.LoadError)(nil); errors.As(err, &bad) {
		return view.ConfigError{Line: bad.Directive.Line, Reason: bad.Reason}, strings.EqualFold(bad.Directive.Args[0], "monitor")
	}
	return view.ConfigError{}, true
}
