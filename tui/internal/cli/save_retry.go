package cli

import (
	"context"
	"io"
	"os"

	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/container"
)

// retrySaves retries the writes to a state folder that have failed. Call the returned function when nothing writes there any more. It
// rescues what is still unsaved, and then returns an error that says so.
func retrySaves(b *state.WriteQueue, dir string, out io.Writer) (finish func() error) {
	ctx, stop := context.WithCancel(context.Background())
	go b.RetryLoop(ctx)
	return func() error {
		stop()
		return b.Close(dir, fallbackDirs(), out)
	}
}

// fallbackDirs lists the folders that may be on another disk, the most lasting first.
func fallbackDirs() (dirs []string) {
	if container.Inside() { // its folders may be removed when the program ends
		return nil
	}
	for _, find := range []func() (string, error){os.Getwd, os.UserHomeDir} {
		if dir, err := find(); err == nil {
			dirs = append(dirs, dir)
		}
	}
	return append(dirs, os.TempDir(), sharedMemoryDir)
}
