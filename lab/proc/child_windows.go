package proc

import (
	"context"

	"redislab/lab"
	"redislab/lab/backend"
	"redislab/lab/say"
)

// Start implements Machine. It always fails: Windows has no signals to pause a process or to stop it cleanly.
func (localMachine) Start(context.Context, backend.LaunchSpec) (Program, error) {
	return nil, say.Errorf("nodes as processes of their own: %w on Windows; use inproc", "以独立进程运行节点：Windows 上%w；请用 inproc", lab.ErrUnsupported)
}
