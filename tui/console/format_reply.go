package console

import (
	"strings"

	"redislab/node/dialog"
	"redislab/node/resp"
)

// FormatFor formats the reply to the command args as redis-cli does.
func FormatFor(args []string, r resp.Value) string {
	if !dialog.IsText(args) {
		return formatReply(r)
	}
	return strings.TrimSuffix(r.Raw(), "\n") + "\n"
}

// formatReply formats a reply as redis-cli does. It cuts long texts to what the screen shows, because a quoted text can need four times its
// memory.
func formatReply(r resp.Value) string {
	truncateReply(&r)
	return r.String() + "\n"
}

func truncateReply(r *resp.Value) {
	r.Text = r.Text[:min(len(r.Text), maxLineBytes)]
	for i := range r.Items {
		truncateReply(&r.Items[i])
	}
}

// printable makes text safe for the screen. It changes line ends to LF and tabs to spaces, and keeps escape sequences in a node's data
// away from the terminal.
func printable(s string) string {
	return strings.Map(func(r rune) rune {
		switch {
		case r == '\n':
			return r
		case r == '\r':
			return -1
		case r == '\t':
			return ' '
		case r < ' ' || r == 0x7f || r >= 0x80 && r < 0xa0:
			return '·'
		}
		return r
	}, strings.ToValidUTF8(s, "·"))
}
