package command

import (
	"errors"
	"strconv"
	"strings"
)

// ErrKeyArgs is returned by Keys when the arguments do not show which of them are keys, for example when the number of
// keys is greater than the number of arguments. The command itself then replies with an error.
var ErrKeyArgs = errors.New("invalid arguments specified for command")

// HasKeys reports whether the command can have keys.
func (s *Spec) HasKeys() bool {
	if s.GetKeys != nil {
		return true
	}
	for i := range s.KeySpecs {
		if s.KeySpecs[i].Flags&KeyNotKey == 0 {
			return true
		}
	}
	return false
}

// Keys returns the positions of the keys in argv, which includes the name of the command.
func (s *Spec) Keys(argv [][]byte) ([]KeyRef, error) { return s.AppendKeys(nil, argv) }

// AppendKeys appends to dst what Keys returns.
func (s *Spec) AppendKeys(dst []KeyRef, argv [][]byte) ([]KeyRef, error) {
	if len(s.KeySpecs) == 0 {
		return dst, nil
	}
	variable := false
	for i := range s.KeySpecs {
		variable = variable || s.KeySpecs[i].Flags&KeyVariable != 0
	}
	if !variable {
		refs, ok := s.keysBySpecs(dst, argv)
		if ok {
			return refs, nil
		}
	}
	if s.GetKeys != nil {
		return s.GetKeys(dst, argv), nil
	}
	return dst, ErrKeyArgs
}

// keysBySpecs applies the key specs. ok is false when one of them does not fit the arguments or does not find all keys.
func (s *Spec) keysBySpecs(dst []KeyRef, argv [][]byte) (refs []KeyRef, ok bool) {
	refs = dst
	for i := range s.KeySpecs {
		k := &s.KeySpecs[i]
		if k.Flags&KeyNotKey != 0 {
			continue
		}
		begin, found, ok := k.firstKeyIndex(argv)
		if !ok {
			return dst, false
		}
		if !found {
			continue
		}
		first, last, step, ok := k.find(argv, begin)
		if !ok || last >= len(argv) || last < first || first >= len(argv) || k.Flags&KeyIncomplete != 0 {
			return dst, false
		}
		for pos := first; pos <= last; pos += step {
			refs = append(refs, KeyRef{pos, k.Flags})
		}
	}
	return refs, true
}

// firstKeyIndex returns the position at which a key spec begins; found is false when its keyword is missing.
func (k *KeySpec) firstKeyIndex(argv [][]byte) (at int, found, ok bool) {
	switch k.Begin.Kind {
	case AtIndex:
		return k.Begin.Index, true, true
	case AfterKeyword:
		at, found = afterKeyword(argv, k.Begin.Keyword, k.Begin.StartFrom)
		return at, found, true
	}
	return 0, false, false
}

// afterKeyword returns the position after the keyword. It searches forwards from start, or backwards when start is
// negative and counts from the end. Like Redis it ignores the last argument (forwards) or the first two (backwards).
func afterKeyword(argv [][]byte, keyword string, start int) (int, bool) {
	if start > 0 {
		for i := start; i < len(argv)-1; i++ {
			if isWord(argv[i], keyword) {
				return i + 1, true
			}
		}
		return 0, false
	}
	for i := len(argv) + start; i > 1; i-- {
		if isWord(argv[i], keyword) {
			return i + 1, true
		}
	}
	return 0, false
}

func (k *KeySpec) find(argv [][]byte, begin int) (first, last, step int, ok bool) {
	f := &k.Find
	switch f.Kind {
	case Range:
		switch {
		case f.LastKey >= 0:
			last = begin + f.LastKey
		case f.Limit == 0:
			last = len(argv) + f.LastKey
		default:
			last = begin + (len(argv)-begin)/f.Limit + f.LastKey
		}
		return begin, last, f.KeyStep, true
	case KeyNum:
		at := begin + f.NumIndex
		if at >= len(argv) {
			return 0, 0, 0, false
		}
		n, err := strconv.ParseInt(string(argv[at]), 10, 64)
		if err != nil || n < 0 || !isCanonicalInt(argv[at]) {
			return 0, 0, 0, false
		}
		first = begin + f.FirstKey
		return first, first + (int(int32(n))-1)*f.KeyStep, f.KeyStep, true // Redis truncates it to 32 bits too
	}
	return 0, 0, 0, false
}

// isCanonicalInt reports whether a number that strconv accepted is one for Redis as well: no plus sign, no leading zeros.
func isCanonicalInt(b []byte) bool {
	return len(b) == 1 || b[0] >= '1' && b[0] <= '9'
}

func isWord(b []byte, word string) bool {
	return len(b) == len(word) && strings.EqualFold(string(b), word)
}

// Routed reports whether a cluster looks at the arguments of the command to find the node that serves it.
func (s *Spec) Routed() bool { return s.FirstKey != 0 || s.Flags&MovableKeys != 0 }

// AppendRouted appends to dst the arguments by which a cluster finds the node of a command: its keys, or its shard channels.
// Arguments that do not fit give none, so that the command itself can complain.
func (s *Spec) AppendRouted(dst []KeyRef, argv [][]byte) []KeyRef {
	if s.Flags&MovableKeys != 0 && s.GetKeys != nil {
		return s.GetKeys(dst, argv)
	}
	last := s.LastKey
	if last < 0 {
		last += len(argv)
	}
	if s.FirstKey == 0 || last >= len(argv) {
		return dst
	}
	for at := s.FirstKey; at <= last; at += s.Step {
		dst = append(dst, KeyRef{Pos: at})
	}
	return dst
}
