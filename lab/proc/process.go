package proc

import (
	"context"

	"redislab/lab/say"
)

// process is one life of a node: its program, and the public addresses that lead to it.
type process struct {
	Program
	done chan struct{} // closed when the program has ended and its public addresses are closed
}

func (p *process) Done() <-chan struct{} { return p.done }

func (p *process) Err() error {
	select {
	case <-p.done:
		return p.Program.Err()
	default:
		return nil
	}
}

// Kill ends the program. It returns when nothing of the node is left.
func (p *process) Kill() error {
	if err := p.Program.Kill(); err != nil {
		return err
	}
	<-p.done
	return nil
}

// Stop ends the program cleanly and waits until it has ended.
func (p *process) Stop(ctx context.Context) error {
	if err := p.Terminate(); err != nil {
		return err
	}
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		return say.Errorf("process %d has not ended after SIGTERM: %w", "进程 %d 收到 SIGTERM 后没有结束：%w", p.PID(), ctx.Err())
	}
}
