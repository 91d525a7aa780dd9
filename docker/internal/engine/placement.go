package engine

import (
	"context"
	"fmt"

	"redislab/lab/say"
)

// ForLab returns the chosen engine, unless only a context names it and it may be on another machine.
func (s Settings) ForLab(ctx context.Context) (Endpoint, error) {
	e, err := s.Chosen(ctx)
	if err == nil && e.Context != "" && !e.IsLocal() {
		return e, say.Errorf("the Docker engine at %s has no local socket and may be production, so no lab starts there\n"+
			"choose a local one with DOCKER_CONTEXT=NAME, or name a TCP engine yourself in DOCKER_HOST",
			"Docker 引擎 %s不是本机套接字，可能是生产环境，因此不在那里启动实验\n"+
				"请用 DOCKER_CONTEXT=NAME 选择本机的引擎，或在 DOCKER_HOST 中明确指定 TCP 引擎", e.Text())
	}
	return e, err
}

// ForTest is ForLab for a process that may have other containers. testcontainers-go has one engine per process, so the
// lab joins the engine that it finds, if any. The warning is empty if that is the chosen engine.
func (s Settings) ForTest(ctx context.Context) (e Endpoint, warning string, err error) {
	e, ok := s.OfTestcontainers(ctx)
	if !ok {
		e, err = s.ForLab(ctx)
		return e, "", err
	}
	chosen, err := s.Chosen(ctx)
	switch {
	case err != nil:
		warning = fmt.Sprintf("using the Docker engine at %s, as testcontainers-go does; %v", e.Host, err)
	case !chosen.IsAt(e.Host):
		warning = Detour(chosen, e.Host)
	}
	return e, warning, nil
}

// Detour says that testcontainers-go uses the engine at host instead of the chosen one.
func Detour(chosen Endpoint, host string) string {
	return fmt.Sprintf("testcontainers-go uses the Docker engine at %s, not %s: "+
		"to change that, start the engine that you want and name it in DOCKER_HOST", host, chosen.Text().En)
}
