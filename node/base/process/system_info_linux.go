package process

import (
	"bytes"
	"sync"

	"golang.org/x/sys/unix"
)

// OSName returns the name, release and architecture of the system, as uname reports them.
func OSName() string { return osName() }

var osName = sync.OnceValue(func() string {
	var u unix.Utsname
	if unix.Uname(&u) != nil {
		return "Linux"
	}
	text := func(b []byte) string { return string(bytes.TrimRight(b, "\x00")) }
	return text(u.Sysname[:]) + " " + text(u.Release[:]) + " " + text(u.Machine[:])
})
