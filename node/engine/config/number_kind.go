package config

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// numberNotation is how a number is written.
type numberNotation int

const (
	plainNotation   numberNotation = iota
	memoryNotation                 // 100, 1k (1000), 1kb (1024), … up to gb, any case
	percentNotation                // memory, or a percentage, which is kept as a negative number
	octalNotation                  // file modes
)

// numberKind is an integer within bounds. unsigned ones are compared and shown as uint64.
type numberKind struct {
	min, max int64
	notation numberNotation
	unsigned bool
	check    func(n int64) (reason string)
}

// Bounds that occur often: Redis's C types.
const (
	maxInt32  = math.MaxInt32
	maxInt64  = math.MaxInt64
	maxUint64 = -1 // all bits set, for unsigned numbers
	maxPort   = 65535
)

// numberUpTo returns a plain number from 0 to limit.
func numberUpTo(limit int64) numberKind { return numberKind{max: limit} }

// memoryKindBetween returns an amount of memory from low to limit bytes.
func memoryKindBetween(low, limit int64) numberKind {
	return numberKind{min: low, max: limit, notation: memoryNotation, unsigned: true}
}

func (k numberKind) parse(_ value, args []string) (value, string) {
	n, reason := k.read(args[0])
	if reason == "" {
		reason = k.checkRange(n)
	}
	if reason == "" && k.check != nil {
		reason = k.check(n)
	}
	return value{n: n}, reason
}

func (k numberKind) read(s string) (int64, string) {
	switch k.notation {
	case memoryNotation:
		if n, ok := parseMemory(s); ok {
			return n, ""
		}
		if n, ok := parseStrictInt(s); ok && k.min < 0 {
			return n, ""
		}
		return 0, "argument must be a memory value"
	case percentNotation:
		if n, ok := parseMemory(s); ok {
			return n, ""
		}
		if p, isPercent := strings.CutSuffix(s, "%"); isPercent {
			if n, ok := parseStrictInt(p); ok && n >= 0 {
				return -n, ""
			}
		}
		return 0, "argument must be a memory or percent value"
	case octalNotation:
		if n, rest, over := parseCInt(s, 8); rest == "" && !over {
			return n, ""
		}
		return 0, "argument couldn't be parsed as an octal number"
	}
	if n, ok := parseStrictInt(s); ok {
		return n, ""
	}
	return 0, "argument couldn't be parsed into an integer"
}

// checkRange returns why n is out of bounds, "" if it is not.
func (k numberKind) checkRange(n int64) string {
	switch {
	case k.unsigned && (uint64(n) < uint64(k.min) || uint64(n) > uint64(k.max)):
		verb := "%d"
		if k.notation == octalNotation {
			verb = "%o"
		}
		return fmt.Sprintf("argument must be between "+verb+" and "+verb+" inclusive", uint64(k.min), uint64(k.max))
	case k.unsigned:
		return ""
	case k.notation == percentNotation && n < 0:
		if n < k.min {
			return fmt.Sprintf("percentage argument must be less or equal to %d", -k.min)
		}
	case n < k.min || n > k.max:
		return fmt.Sprintf("argument must be between %d and %d inclusive", k.min, k.max)
	}
	return ""
}

func (k numberKind) show(v value) string {
	switch {
	case k.notation == percentNotation && v.n < 0:
		return strconv.FormatInt(-v.n, 10) + "%"
	case k.notation == memoryNotation && k.min >= 0 || k.notation == percentNotation:
		return strconv.FormatUint(uint64(v.n), 10)
	case k.notation == octalNotation:
		return strconv.FormatInt(v.n, 8)
	}
	return strconv.FormatInt(v.n, 10)
}

func (k numberKind) rewrite(name string, v, def value) []rewriteLine {
	shown := k.show(v)
	if k.notation == memoryNotation && k.min >= 0 || k.min < 0 && k.notation != plainNotation && v.n >= 0 {
		shown = formatMemory(uint64(v.n))
	}
	return []rewriteLine{{name + " " + shown, v.n != def.n}}
}

func (k numberKind) describe(i *Info) {
	i.Kind = [...]string{"integer", "memory", "memory or percent", "octal"}[k.notation]
	i.Min, i.Max, i.Unsigned = k.min, k.max, k.unsigned
}

// ParseMemory reads an amount of memory as redis.conf writes it: 100, 1k, 1kb, … up to gb. It reports whether s is one.
func ParseMemory(s string) (int64, bool) { return parseMemory(s) }

// parseMemory reads an amount with an optional unit. Like Redis it reads a unit alone as zero, limits numbers beyond uint64 to
// its maximum and lets the multiplication overflow; the bounds catch most of that.
func parseMemory(s string) (int64, bool) {
	s = cutAtNUL(s)
	u, unit, _ := parseLeadingDigits(s, 10)
	factor := uint64(1)
	switch lowerASCII(unit) {
	case "", "b":
	case "k":
		factor = 1000
	case "kb":
		factor = 1 << 10
	case "m":
		factor = 1000 * 1000
	case "mb":
		factor = 1 << 20
	case "g":
		factor = 1000 * 1000 * 1000
	case "gb":
		factor = 1 << 30
	default:
		return 0, false
	}
	if len(s)-len(unit) > 127 {
		return 0, false
	}
	return int64(u * factor), true
}

// formatMemory formats an amount with the largest binary unit that divides it. Redis writes amounts beyond int64 as negative ones,
// which it then refuses to read; here they stay positive.
func formatMemory(n uint64) string {
	for _, u := range []struct {
		size uint64
		unit string
	}{{1 << 30, "gb"}, {1 << 20, "mb"}, {1 << 10, "kb"}} {
		if n != 0 && n%u.size == 0 {
			return strconv.FormatUint(n/u.size, 10) + u.unit
		}
	}
	return strconv.FormatUint(n, 10)
}
