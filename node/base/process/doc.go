// Package process deals with the server's operating-system process: its memory, its open files, its supervisor and the machine it runs on.
//
//	limit, err := process.RaiseFileLimit(10_032) // enough for maxclients
//
// The manual doesn't show this package's names, so it promises nothing.
package process
