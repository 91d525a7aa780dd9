package config

import (
	"fmt"
	"net/netip"
	"strings"
)

// These functions check what single directives require beyond their kind. Each returns Redis's error text, or "" if the value is
// good.

func rejectDefrag(on bool) string {
	if !on {
		return ""
	}
	return "Active defragmentation cannot be enabled: it requires a Redis server compiled with a modified Jemalloc " +
		"like the one shipped by default with the Redis source distribution"
}

// checkFileName returns the check for a name that must not contain a path.
func checkFileName(directive string, mayBeEmpty bool, what string) func(string) string {
	return func(s string) string {
		switch {
		case s == "" && !mayBeEmpty:
			return directive + " can't be empty"
		case strings.ContainsAny(s, `/\`):
			return directive + " can't be a path, just a " + what
		}
		return ""
	}
}

func checkNotEmpty(directive string) func(string) string {
	return func(s string) string {
		if s == "" {
			return directive + " can't be empty"
		}
		return ""
	}
}

// checkIPAddress returns the check for an address of IP version 4 or 6.
func checkIPAddress(family int) func(string) string {
	return func(s string) string {
		if ip, err := netip.ParseAddr(s); s == "" || err == nil && ip.Is4() == (family == 4) && ip.Zone() == "" {
			return ""
		}
		return fmt.Sprintf("Invalid IPv%d address", family)
	}
}

func checkHostName(s string) string {
	if len(s) >= 256 {
		return "Hostnames must be less than 256 characters"
	}
	if strings.Trim(lowerASCII(s), "abcdefghijklmnopqrstuvwxyz0123456789-.") != "" {
		return "Hostnames may only contain alphanumeric characters, hyphens or dots"
	}
	return ""
}

// checkNodeName returns the check for a name that has none of the forbidden characters.
func checkNodeName(forbidden string) func(string) string {
	return func(s string) string {
		if strings.ContainsAny(s, forbidden) {
			return "Announced human node name contained invalid character"
		}
		return ""
	}
}

func shutdownModes() enumKind {
	const save, noSave = 1, 2
	return enumKind{
		choices:   []enumChoice{{"default", 0}, {"save", save}, {"nosave", noSave}, {"now", 4}, {"force", 8}},
		isFlagSet: true,
		check: func(n int64) string {
			if n&(save|noSave) == save|noSave {
				return "shutdown options SAVE and NOSAVE can't be used simultaneously"
			}
			return ""
		},
	}
}

// oomModes has two words for one mode: yes and relative.
func oomModes() enumKind {
	return enumKind{choices: []enumChoice{{"no", 0}, {"yes", 1}, {"relative", 1}, {"absolute", 2}}}
}
