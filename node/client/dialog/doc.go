// Package dialog holds redis-cli's knowledge of commands and replies: which replies are plain text, which commands start streaming, what the prompt
// shows, and where a reply redirects to. The terminal program's console and package cli both use it. It does no I/O.
//
//	var s dialog.State
//	s.Note([]string{"SELECT", "2"}, reply)
//	s.Prompt("127.0.0.1:6379") // "127.0.0.1:6379[2]> "
//
// The manual doesn't show this package's names, so it promises nothing.
package dialog
