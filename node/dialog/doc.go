// Package dialog is what redis-cli knows about commands and their replies: which replies are text, which commands start a stream, what
// the prompt shows, and where a reply redirects. The console of the terminal program and package cli share it. It does no I/O.
//
//	var s dialog.State
//	s.Note([]string{"SELECT", "2"}, reply)
//	s.Prompt("127.0.0.1:6379") // "127.0.0.1:6379[2]> "
package dialog
