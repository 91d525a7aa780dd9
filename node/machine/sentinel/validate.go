package sentinel

import "strings"

// What other servers send ends up in the configuration file, in events and in arguments of scripts. So we accept only text that has the
// expected form.

const (
	digits  = "0123456789"
	letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
)

func consistsOf(s, allowed string) bool {
	return s != "" && strings.Trim(s, allowed) == ""
}

// isValidRunID reports whether s can be the ID of a server: 40 hexadecimal digits.
func isValidRunID(s string) bool { return len(s) == runIDLen && consistsOf(s, digits+"abcdefABCDEF") }

// isValidHost reports whether s can be a host name or an IP address, possibly with a zone.
func isValidHost(s string) bool { return consistsOf(s, digits+letters+".-_:%") }

// isValidName reports whether s can be the name of a master, or of a candidate that asks for a vote. Such names are separated by blanks in
// events and by commas in hellos.
func isValidName(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return r <= ' ' || r == 0x7f || strings.ContainsRune(`,"'\`, r) })
}
