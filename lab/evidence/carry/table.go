package carry

import (
	_ "embed"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"sync"

	"redislab/lab/base/textfile"
	"redislab/node/redis/version"
)

// tableText has a row for each directive. A test makes it from the node's table, which this package can't import.
//
//go:embed table.jsonl
var tableText string

// row describes a directive. One that isn't plain has only Names and Lacking.
type row struct {
	Names    []string          // the current one first
	Lacking  map[string]string `json:",omitempty"` // for each name, the versions that don't know it
	Kind     string            `json:",omitempty"`
	Values   []string          `json:",omitempty"`
	Min, Max int64             `json:",omitempty"`
	IsFixed  bool              `json:",omitempty"`
	Defaults map[string]string `json:",omitempty"` // for each default, the versions that have it
}

var table = sync.OnceValue(func() map[string]row {
	byName := map[string]row{}
	for line := range strings.Lines(tableText) {
		var r row
		_ = json.Unmarshal([]byte(line), &r) // the test has written it
		for _, name := range r.Names {
			byName[name] = r
		}
	}
	return byName
})

// Name returns a directive's current name.
func Name(name string) string {
	name = strings.ToLower(name)
	if r, isKnown := table()[name]; isKnown {
		return r.Names[0]
	}
	return strings.Replace(name, "primary-reboot", "master-reboot", 1)
}

// IsKnown reports whether some version has a directive.
func IsKnown(name string) bool {
	return table()[name].Names != nil || slices.Contains(notCarried, name)
}

// IsMisspelt reports whether a word is one letter away from the name of a directive. Short words often are by chance, and don't count.
func IsMisspelt(word string) bool {
	const minLength = 8
	for name := range table() {
		if len(word) >= minLength && textfile.Distance(word, name) == 1 {
			return true
		}
	}
	return false
}

// Lacks reports whether a version doesn't know the name of another version's directive.
func Lacks(v version.Version, spelling string) bool {
	return slices.Contains(strings.Fields(table()[spelling].Lacking[spelling]), v.String())
}

// IsPlain reports whether our node acts on a server's directive, and its value can't be a path, an address or a secret.
func IsPlain(name string) bool { return table()[name].Kind != "" }

// IsMutable reports whether CONFIG SET changes a plain directive.
func IsMutable(name string) bool { return IsPlain(name) && !table()[name].IsFixed }

// Default returns the default of a plain directive, or false if the version lacks it.
func Default(v version.Version, name string) (string, bool) {
	for value, versions := range table()[name].Defaults {
		if slices.Contains(strings.Fields(versions), v.String()) {
			return value, true
		}
	}
	return "", false
}

// Value returns what CONFIG GET says about a plain directive after one or more lines with it, or false for a bad value.
func Value(name string, lines ...string) (string, bool) {
	r, value := table()[name], strings.ToLower(lines[len(lines)-1])
	switch r.Kind {
	case "yes/no":
		return value, value == "yes" || value == "no"
	case "enum":
		return value, slices.Contains(r.Values, value)
	case "integer", "memory":
		n, err := strconv.ParseInt(inBytes(value), 10, 64)
		return inBytes(value), err == nil && n >= r.Min && (n <= r.Max || r.Max < 0) && (r.Kind == "memory" || inBytes(value) == value)
	case "memory or percent":
		return inBytes(value), true
	case "save points": // they add up, from the last empty line on
		for slices.Contains(lines, "") {
			lines = lines[1:]
		}
		return strings.Join(lines, " "), true
	case "output buffer limits":
		usual, _ := Default(version.All, name)
		return mergeLimits(usual, strings.ToLower(strings.Join(lines, " ")))
	}
	return lines[len(lines)-1], true
}

func mergeLimits(usual, own string) (string, bool) {
	words := strings.Fields(usual)
	for class := range slices.Chunk(strings.Fields(strings.ReplaceAll(own, "replica", "slave")), 4) {
		i := slices.Index(words, class[0])
		if i%4 != 0 || len(class) < 4 {
			return "", false
		}
		copy(words[i+1:], []string{inBytes(class[1]), inBytes(class[2]), class[3]})
	}
	return strings.Join(words, " "), true
}

// inBytes returns a size such as 1kb without its unit, and other text as it is.
func inBytes(text string) string {
	digits := strings.TrimRight(text, "kmgb")
	unit := map[string]int64{"b": 1, "k": 1e3, "kb": 1 << 10, "m": 1e6, "mb": 1 << 20, "g": 1e9, "gb": 1 << 30}[text[len(digits):]]
	if n, err := strconv.ParseInt(digits, 10, 34); err == nil && unit > 0 {
		return strconv.FormatInt(n*unit, 10)
	}
	return text
}
