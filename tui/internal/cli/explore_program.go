package cli

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"redislab/lab"
	"redislab/lab/control"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/node/resp"
)

// userProgram runs a command with the control API. A run fails by the command's exit status, or by a ready-made check.
func userProgram(program []string, lang say.Lang) explore.Program {
	return func(ctx context.Context, l *lab.Lab) (string, bool, error) {
		s, err := control.Serve(l, control.Options{WatchClients: true, Lang: lang})
		if err != nil {
			return "", false, err
		}
		defer s.Close()
		var output outputTail
		status, err := s.Run(ctx, control.Program{Args: program, Stdout: &output, Stderr: &output})
		if err != nil || ctx.Err() != nil {
			return output.String(), false, err
		}
		var checks control.Checks
		if status == exitOK {
			checks, err = s.Check(ctx)
		}
		failures := checks.Failures
		if status != exitOK {
			for _, broken := range s.Violations() {
				failures = append(failures, say.In(lang, broken))
			}
			failures = append(failures, say.Sprintf(lang, "%s exited with status %d", "%s 的退出状态是 %d", program[0], status))
		}
		if err != nil && len(failures) == 0 {
			return "", false, say.Errorf("%w: %w", "%w：%w", explore.ErrNoVerdict, err)
		}
		return strings.TrimSpace(output.String() + "\n" + strings.Join(failures, "\n")), len(failures) > 0, nil
	}
}

// outputTail keeps the end of a program's output.
type outputTail struct {
	mu   sync.Mutex
	text []byte
}

const outputTailBytes = 16 << 10

func (o *outputTail) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.text = append(o.text, p...)
	o.text = o.text[max(0, len(o.text)-outputTailBytes):]
	return len(p), nil
}

func (o *outputTail) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return strings.TrimSpace(strings.ToValidUTF8(string(o.text), ""))
}

// replayCommand returns the shell command that plays a scenario beside the user's program. It has a time limit, since the program may
// hang. lasted is how long the failed run took on the lab's clock.
func replayCommand(file string, speed float64, lasted time.Duration, program []string) string {
	const startTime = 30 * time.Second
	limit := (startTime + time.Duration(1.5*float64(lasted)/speed)).Round(10 * time.Second)
	words := resp.EscapeControls(say.ShellWords(program...))
	return fmt.Sprintf("redislab run %s --speed %g --timeout %s -- %s", say.ShellPath(file), speed, limit, words)
}
