package console

import (
	"strings"

	"redislab/node/client/dialog"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/transcript"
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
	r.Text = r.Text[:min(len(r.Text), transcript.MaxLineBytes)]
	for i := range r.Items {
		truncateReply(&r.Items[i])
	}
}
