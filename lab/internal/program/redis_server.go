package program

import (
	"cmp"
	"context"
	"slices"

	"redislab/lab/say"
)

// redisServer starts the node whose configuration file is named, and prints what the node logs until it accepts connections.
func (p *process) redisServer(ctx context.Context) (int, error) {
	args := slices.Clone(p.Args)
	isSentinel := p.Program == "redis-sentinel" || slices.Contains(args, "--sentinel")
	if len(args) > 1 && args[0] == "--sentinel" {
		args = append(args[1:], args[0])
	}
	n, err := p.configOwner(cmp.Or(args...))
	if err != nil {
		return 1, err
	}
	if isSentinel != n.Spec().Sentinel {
		program := map[bool]string{true: "redis-sentinel", false: "redis-server"}[n.Spec().Sentinel]
		return 1, say.Errorf("%s can't run in this mode. Type: %s %s", "%s 不能以这种模式运行。请输入：%s %s", n.ID(), program, ConfigName(n))
	}
	options := args[1:]
	p.record(append([]string{ConfigName(n)}, mapWords(options, p.shell.WithPlaceholders)...)...)
	return p.shell.host.StartServer(ctx, n.ID(), options, p.stdout, p.stderr)
}
