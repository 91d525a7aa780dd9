package script

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

// Flags are what the first line of a script says about it.
type Flags int

// The flags. Scripts without such a line have only Legacy.
const (
	NoWrites Flags = 1 << iota
	AllowOOM
	AllowStale
	NoCluster
	AllowCrossSlot
	Legacy
)

var flagNames = map[string]Flags{
	"no-writes": NoWrites, "allow-oom": AllowOOM, "allow-stale": AllowStale, "no-cluster": NoCluster,
	"allow-cross-slot-keys": AllowCrossSlot,
}

// Names returns the names of the flags, in the order above.
func (f Flags) Names() []string {
	names := slices.DeleteFunc(slices.Collect(maps.Keys(flagNames)), func(name string) bool { return f&flagNames[name] == 0 })
	slices.SortFunc(names, func(a, b string) int { return int(flagNames[a] - flagNames[b]) })
	return names
}

// ReadFlags returns the flags at the beginning of a script's text. ok is false if something is wrong with them.
func ReadFlags(body []byte) (flags Flags, ok bool) {
	if !bytes.HasPrefix(body, []byte("#!")) {
		return Legacy, true
	}
	s := Script{body: string(body)}
	_, err := s.readShebang(version.All)
	return s.Flags, err == nil
}

// readShebang parses "#!lua flags=…" and returns where the rest of the text begins.
func (s *Script) readShebang(speaks version.Version) (length int, err error) {
	if !strings.HasPrefix(s.body, "#!") {
		s.Flags = Legacy
		return 0, nil
	}
	line, _, ended := strings.Cut(s.body, "\n")
	if !ended {
		return 0, fmt.Errorf("Invalid script shebang")
	}
	words, ok := resp.SplitArgs(line)
	if !ok || len(words) == 0 {
		return 0, fmt.Errorf("Invalid engine in script shebang")
	}
	if words[0] != "#!lua" {
		if speaks.Behaves(engineLookupSince) {
			return 0, fmt.Errorf("Could not find scripting engine '%s'", strings.TrimPrefix(words[0], "#!"))
		}
		return 0, fmt.Errorf("Unexpected engine in script shebang: %s", words[0])
	}
	for _, word := range words[1:] {
		list, found := strings.CutPrefix(word, "flags=")
		if !found {
			return 0, fmt.Errorf("Unknown lua shebang option: %s", word)
		}
		if list == "" {
			continue
		}
		for name := range strings.SplitSeq(list, ",") {
			flag, known := flagNames[name]
			if !known {
				return 0, fmt.Errorf("Unexpected flag in script shebang: %s", name)
			}
			s.Flags |= flag
		}
	}
	return len(line), nil
}
