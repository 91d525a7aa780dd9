// Package configcheck finds the lines of somebody's configuration that keep a server from starting. It asks our node's parser, and says
// whether the real server is certain to agree.
//
//	c := configcheck.Config{Version: "Redis 7.2", Lines: configcheck.FileLines("redis.conf", text)}
//	for _, e := range c.Refusals(checker) {
//		fmt.Println(c.Describe(e).Text("node-1", "").En)
//	}
//
// The manual doesn't show this package's names, so it promises nothing.
package configcheck

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/base/textfile"
	"redislab/lab/evidence/carry"
	"redislab/lab/view"
	"redislab/node/redis/confline"
	"redislab/node/redis/version"
)

// Config is the whole configuration that a node starts with.
type Config struct {
	Version     string // such as "Redis 7.2", or "" if it is unknown
	IsSentinel  bool
	MayBeUnused bool // no node is known to start with exactly these lines
	Lines       []string
}

// Checker is a server's parser, as in backend.ConfigChecker. This package imports no backend, since explain must be unable to dial.
type Checker interface {
	CheckConfig(v version.Version, isSentinel bool, lines []string) []view.ConfigError
}

// TakeHostNames is the line that lets a sentinel monitor a master by name.
const TakeHostNames = "sentinel resolve-hostnames yes"

var (
	directivePattern = regexp.MustCompile(`^(sentinel )?[a-z][a-z_.-]{1,60}$`)
	monitorsName     = regexp.MustCompile(`(?i)^sentinel\s+monitor\s+\S+\s+\S*[a-z]\S*\s+\d+\s+\d+$`) // which needs resolve-hostnames since 6.2

	// timelessPattern matches the refusals that Redis 6 makes too.
	timelessPattern = regexp.MustCompile(`must be 'yes' or 'no'|Unbalanced quotes|wrong number of arguments`)

	// standInPattern matches what a person or a template has put in place of a value.
	standInPattern = regexp.MustCompile(`\$[{(A-Z_]|\{\{|<[\w -]+>|\*\*\*|(?i:xxx|x\.x|redacted)|unset-\w+-variable`)
)

// directiveOf returns the directive that a person sees in a line. A server also sees a byte order mark, a no-break
// space and the like, and refuses the line.
func directiveOf(line string) string { return confline.Parse(textfile.Plain(line)).Name() }

// ParseRelease splits a title such as "Redis 7.2" into "Redis" and 702. What is missing stays zero.
func ParseRelease(title string) (product string, release int) {
	var major, minor int
	_, _ = fmt.Sscanf(title, "%s %d.%d", &product, &major, &minor)
	return product, 100*major + minor
}

// versionsAround returns the closest versions that the lab speaks, the older one first, or all of them for an unknown title.
// isNewer reports that the lab has none that is as new.
func versionsAround(title string) (around []version.Version, isNewer bool) {
	product, release := ParseRelease(title)
	spoken := lists.Filter(version.Spoken(), func(v version.Version) bool { return v != version.All })
	for _, v := range spoken {
		switch p, r := ParseRelease(v.Title()); {
		case p != product:
		case r == release:
			return []version.Version{v}, false
		case r < release:
			around = []version.Version{v}
		default:
			return append(around, v), false
		}
	}
	if around == nil {
		return spoken, false
	}
	return around, true
}

// Refusals returns the lines that are refused by every version that the node may have.
func (c Config) Refusals(checker Checker) (refused []view.ConfigError) {
	lines := slices.Clone(c.Lines)
	if c.IsSentinel && !c.has("sentinel monitor") && c.has("include") { // the other lines depend on that one
		for i, line := range lines {
			if strings.HasPrefix(directiveOf(line), "sentinel ") {
				lines[i] = ""
			}
		}
	}
	product, release := ParseRelease(c.Version)
	if c.IsSentinel && (c.has("include") || product == "Redis" && release < 602) { // before 6.2, a sentinel took any host name
		lines = append(lines, TakeHostNames)
	}
	versions, _ := versionsAround(c.Version)
	for i, v := range versions {
		own := checker.CheckConfig(v, c.IsSentinel, lines)
		if i == 0 {
			refused = own
		}
		refused = lists.Filter(refused, func(e view.ConfigError) bool {
			return slices.ContainsFunc(own, func(o view.ConfigError) bool { return o.Line == e.Line })
		})
	}
	return lists.Filter(refused, func(e view.ConfigError) bool {
		name := directiveOf(c.line(e))
		isRedacted := standInPattern.MatchString(c.line(e)) && !carry.IsPlain(carry.Name(name)) // such as an address, which no twin takes
		return !isRedacted && !carry.IsOfModule(name)
	})
}

func (c Config) has(directive string) bool {
	return slices.ContainsFunc(c.Lines, func(line string) bool { return directiveOf(line) == directive })
}

// line returns "" if no line is to blame.
func (c Config) line(e view.ConfigError) string {
	if e.Line < 1 || e.Line > len(c.Lines) {
		return ""
	}
	return c.Lines[e.Line-1]
}

// isCertain reports whether the real server refuses a line too. The lab's tables are whole from Redis 7.0 to 7.2. Later releases may have
// hidden directives, and earlier ones had others and read numbers more leniently.
func (c Config) isCertain(e view.ConfigError) bool {
	product, release := ParseRelease(c.Version)
	name, isOfSentinel := strings.CutPrefix(directiveOf(c.line(e)), "sentinel ")
	isKnown := name == "" || carry.IsKnown(name) || isOfSentinel && (name == "monitor" || slices.Contains(view.SentinelSettings(), name))
	versions, isNewer := versionsAround(c.Version)
	isLacking := slices.ContainsFunc(versions, func(v version.Version) bool { return carry.Lacks(v, name) })
	switch {
	case c.MayBeUnused, c.IsSentinel && !c.has("sentinel monitor"): // it may be a part that a script completes
		return false
	case isNewer, product == "" && monitorsName.MatchString(confline.Parse(c.line(e)).String()),
		standInPattern.MatchString(c.line(e)):
		return false
	case product == "Redis" && release < 600:
		return isKnown && isOfSentinel
	case product == "Redis" && release < 700:
		return isKnown && (isOfSentinel || timelessPattern.MatchString(e.Reason))
	}
	return product == "Redis" && release <= 702 || isKnown && !isLacking
}
