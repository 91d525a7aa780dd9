package docker

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/moby/moby/api/types/container"
	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/wait"

	"redislab/lab/proc"
	"redislab/lab/say"
)

// detectServerVersion runs the server of the user's image with --version. Neither an image's tag nor its variables are a reliable answer.
func (p *pod) detectServerVersion(ctx context.Context, image string) (s proc.Server, err error) {
	c, err := p.runContainer(ctx, p.image, []string{"exec", "/dev/stdout", p.serverProgram, p.serverProgram, "--version"},
		testcontainers.WithLabels(map[string]string{helperLabel: "exec"}),
		testcontainers.WithConfigModifier(func(c *container.Config) {
			c.User = "0" // the image's own user may not open /dev/stdout
			c.Healthcheck = &container.HealthConfig{Test: []string{"NONE"}}
		}),
		testcontainers.WithHostConfigModifier(func(h *container.HostConfig) {
			h.AutoRemove, h.NetworkMode = false, "none" // its output must outlast it
			h.LogConfig.Type = "json-file"
		}),
		testcontainers.WithWaitStrategyAndDeadline(startupTimeout, wait.ForExit().WithExitTimeout(startupTimeout)))
	if c != nil {
		defer func() { err = errors.Join(err, removeContainer(p.engine, c.GetContainerID())) }()
	}
	var text []byte
	if err == nil {
		text, err = containerOutput(ctx, c)
	}
	if err != nil {
		return s, fmt.Errorf("asking the image's server for its version: %w", err)
	}
	state, err := c.State(ctx)
	if err != nil {
		return s, fmt.Errorf("asking how the image's server ended: %w", err)
	}
	if state.ExitCode != 0 {
		return s, say.Errorf("cannot run a server in %s: %s\nname an image of Redis or Valkey, such as redis:8",
			"无法在 %s 中运行服务器：%s\n请指定 Redis 或 Valkey 的镜像，例如 redis:8", image, strings.TrimSpace(string(text)))
	}
	return proc.ParseServer(string(text))
}

func containerOutput(ctx context.Context, c testcontainers.Container) ([]byte, error) {
	logs, err := c.Logs(ctx)
	if err != nil {
		return nil, err
	}
	defer logs.Close()
	return io.ReadAll(logs)
}
