package command

import (
	"bytes"
	"math"
	"slices"
	"strconv"
)

// These functions find keys that key specs cannot describe. The tables bind them to commands, see gen.

const (
	readKeyFlags  = KeyRO | KeyAccess
	writeKeyFlags = KeyOW | KeyUpdate
	readWriteKey  = KeyRW | KeyAccess | KeyUpdate
)

// sortKeys: SORT key [BY x] [LIMIT a b] [GET x …] [STORE key]; the last STORE counts.
func sortKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	dst = sortReadOnlyKeys(dst, argv)
	store := 0
	for i := 2; i < len(argv); i++ {
		switch {
		case isWord(argv[i], "limit"):
			i += 2
		case isWord(argv[i], "get"), isWord(argv[i], "by"):
			i++
		case isWord(argv[i], "store") && i+1 < len(argv):
			store = i + 1
		}
	}
	if store != 0 {
		dst = append(dst, KeyRef{store, writeKeyFlags})
	}
	return dst
}

// sortReadOnlyKeys returns only the key to sort: the keys that BY and GET refer to are not known before the command runs.
func sortReadOnlyKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	if len(argv) < 2 {
		return dst
	}
	return append(dst, KeyRef{1, readKeyFlags})
}

// migrateKeys: MIGRATE host port key|"" db timeout [COPY] [REPLACE] [AUTH p | AUTH2 u p] [KEYS key …].
func migrateKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	const flags = KeyRW | KeyAccess | KeyDelete
	if len(argv) < 4 {
		return dst
	}
	for i := 6; i < len(argv); i++ {
		switch {
		case isWord(argv[i], "auth"):
			i++
		case isWord(argv[i], "auth2"):
			i += 2
		case isWord(argv[i], "keys"):
			if len(argv[3]) > 0 {
				return dst // a syntax error that the command reports
			}
			for i++; i < len(argv); i++ {
				dst = append(dst, KeyRef{i, flags})
			}
			return dst
		}
	}
	return append(dst, KeyRef{3, flags})
}

// setCommandKeys: SET reads its key only with the GET option.
func setCommandKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	if len(argv) < 2 {
		return dst
	}
	for i := 3; i < len(argv); i++ {
		if isWord(argv[i], "get") {
			return append(dst, KeyRef{1, readWriteKey})
		}
	}
	return append(dst, KeyRef{1, writeKeyFlags})
}

// conditionalSetKeys: a condition on the value needs no permission to read the key.
func conditionalSetKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	dst = setCommandKeys(dst, argv)
	if hasValueCondition(argv, 3) && dst[len(dst)-1].Flags == writeKeyFlags {
		dst[len(dst)-1].Flags = KeyRW | KeyUpdate
	}
	return dst
}

// delexKeys: DELEX looks at the value only if it has a condition.
func delexKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	if hasValueCondition(argv, 2) {
		return append(dst, KeyRef{1, KeyRW | KeyDelete})
	}
	return append(dst, KeyRef{1, KeyRM | KeyDelete})
}

func hasValueCondition(argv [][]byte, from int) bool {
	return slices.ContainsFunc(argv[min(from, len(argv)):], func(a []byte) bool {
		return isWord(a, "ifeq") || isWord(a, "ifne") || isWord(a, "ifdeq") || isWord(a, "ifdne")
	})
}

// msetexKeys: MSETEX numkeys key value [key value …].
func msetexKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	if len(argv) < 2 {
		return dst
	}
	n, err := strconv.Atoi(string(argv[1]))
	if err != nil || !isCanonicalInt(argv[1]) || n > (len(argv)-2)/2 {
		return dst
	}
	for i := range n {
		dst = append(dst, KeyRef{2 + 2*i, writeKeyFlags})
	}
	return dst
}

// bitfieldKeys: BITFIELD only reads when all its operations are GET.
func bitfieldKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	if len(argv) < 2 {
		return dst
	}
	for i := 2; i < len(argv); i++ {
		left := len(argv) - i - 1
		switch {
		case isWord(argv[i], "get") && left >= 2:
			i += 2
		case isWord(argv[i], "overflow") && left >= 1:
			i++
		default: // a write, or a syntax error that counts as one
			return append(dst, KeyRef{1, readWriteKey})
		}
	}
	return append(dst, KeyRef{1, readKeyFlags})
}

// georadiusKeys: the last STORE or STOREDIST names the destination.
func georadiusKeys(dst []KeyRef, argv [][]byte) []KeyRef {
	if len(argv) < 2 {
		return dst
	}
	dst = append(dst, KeyRef{Pos: 1})
	store := 0
	for i := 5; i+1 < len(argv); i++ {
		if isWord(argv[i], "store") || isWord(argv[i], "storedist") {
			store = i + 1
			i++
		}
	}
	if store != 0 {
		dst = append(dst, KeyRef{Pos: store})
	}
	return dst
}

// xreadKeys: the first half of what follows STREAMS.
func xreadKeys(dst []KeyRef, argv [][]byte) []KeyRef { return streamKeys(dst, argv, false) }

// xreadClaimKeys is xreadKeys for an XREADGROUP that has the option CLAIM.
func xreadClaimKeys(dst []KeyRef, argv [][]byte) []KeyRef { return streamKeys(dst, argv, true) }

func streamKeys(dst []KeyRef, argv [][]byte, claim bool) []KeyRef {
	for i := 1; i < len(argv); i++ {
		switch {
		case isWord(argv[i], "block"), isWord(argv[i], "count"), claim && isWord(argv[i], "claim"):
			i++
		case isWord(argv[i], "group"):
			i += 2
		case isWord(argv[i], "noack"):
		case isWord(argv[i], "streams"):
			n := len(argv) - i - 1
			if n%2 != 0 {
				return dst
			}
			for at := i + 1; at <= i+n/2; at++ {
				dst = append(dst, KeyRef{Pos: at})
			}
			return dst
		default:
			return dst
		}
	}
	return dst
}

func numkeysAt1(dst []KeyRef, argv [][]byte) []KeyRef { return keysAfterNumkeys(dst, argv, 0, 1) }

func numkeysAt2(dst []KeyRef, argv [][]byte) []KeyRef { return keysAfterNumkeys(dst, argv, 0, 2) }

func numkeysAfterStore(dst []KeyRef, argv [][]byte) []KeyRef {
	return keysAfterNumkeys(dst, argv, 1, 2)
}

// keysAfterNumkeys parses "numkeys key …" leniently, as Redis does when the key specs reject the number: "2x" counts as 2. The
// flags are not known.
func keysAfterNumkeys(dst []KeyRef, argv [][]byte, store, count int) []KeyRef {
	if count >= len(argv) {
		return dst
	}
	n := parseLeadingInt(argv[count])
	if n < 1 || n > len(argv)-count-1 {
		return dst
	}
	for i := count + 1; i <= count+n; i++ {
		dst = append(dst, KeyRef{Pos: i})
	}
	if store != 0 {
		dst = append(dst, KeyRef{Pos: store})
	}
	return dst
}

// parseLeadingInt is C's atoi: it returns the number at the start of b, truncated to 32 bits.
func parseLeadingInt(b []byte) int {
	b = bytes.TrimLeft(b, " \t\n\v\f\r")
	sign := int64(1)
	if len(b) > 0 && (b[0] == '+' || b[0] == '-') {
		if b[0] == '-' {
			sign = -1
		}
		b = b[1:]
	}
	n := int64(0)
	for _, c := range b {
		if c < '0' || c > '9' {
			break
		}
		if n > (math.MaxInt64-9)/10 {
			return 0 // C returns 0 or -1; neither is a valid number of keys
		}
		n = n*10 + int64(c-'0')
	}
	return int(int32(sign * n))
}
