package deploy

import "redislab/node/redis/version"

// saveLines keeps the meaning of `save` lines when included files are joined into one list of directives.
// Such lines normally add up. But from an include to the end of its file, and on the command line after that file,
// each replaces the earlier ones. That was seen from Redis 7.0 on, and isn't assumed for older releases.
type saveLines struct {
	afterInclude bool
	hasAdded     bool // a line has come that isn't after an include
	hasReplaced  bool // a line has come after an include
}

// flatten returns the directives that have the effect of one line in a file without includes.
func (s *saveLines) flatten(words []string) [][]string {
	if words[0] != "save" {
		return [][]string{words}
	}
	startsAfresh := s.hasReplaced && !s.hasAdded // the server takes what it has so far for its defaults
	if s.afterInclude {
		s.hasReplaced = true
	} else {
		s.hasAdded = true
	}
	if s.afterInclude || startsAfresh {
		return [][]string{{"save", ""}, words}
	}
	return [][]string{words}
}

// flagsAfterInclude flattens the directives of a command line that begins with --include.
func (p *Process) flagsAfterInclude(flags [][]string) (flat [][]string) {
	saves := saveLines{afterInclude: !p.isBefore(version.Redis70)}
	for _, words := range flags {
		flat = append(flat, saves.flatten(words)...)
	}
	return flat
}
