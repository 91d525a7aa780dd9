package commands

import (
	"context"
	"strconv"

	"redislab/lab/base/bytesize"
	"redislab/lab/internal/clients/load"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
	"redislab/lab/view"
)

func parseWrite(args []string) (commandFunc, error) {
	if len(args) != 2 {
		return nil, say.Errorf("want a node and a number of bytes", "需要一个节点和字节数")
	}
	size, err := strconv.Atoi(args[1])
	if err != nil || size < 1 {
		return nil, say.Errorf("%q is not a number of bytes", "%q 不是字节数", args[1])
	}
	return replyingOK(func(ctx context.Context, p *Part) error {
		write := func(n *fleet.Node) error { return p.clients.WriteBytes(ctx, n, size) }
		return p.faults.ForEachNode(ctx, "write", args[:1], write)
	}), nil
}

func parseLoad(args []string) (commandFunc, error) {
	if (len(args) == 2 || len(args) == 3) && view.LoadKind(args[0]) == view.LoadWrites {
		return parseWriteLoad(args[1:])
	}
	if len(args) != 2 {
		return nil, say.Errorf("want %s, %s or %s, and how often a second", "需要 %s、%s 或 %s，以及每秒多少次", view.LoadWrites, view.LoadReads, view.LoadMessages)
	}
	kind, perSecond, err := view.LoadKind(args[0]), 0, error(nil)
	if perSecond, err = strconv.Atoi(args[1]); err == nil {
		err = load.ValidateKindAndRate(kind, perSecond)
	}
	return replyingOK(func(_ context.Context, p *Part) error { return p.clients.Load(kind, perSecond) }), err
}

// parseWriteLoad parses what follows "load writes": a rate, and perhaps a size.
func parseWriteLoad(args []string) (commandFunc, error) {
	size := int64(0)
	perSecond, err := strconv.Atoi(args[0])
	if err == nil && len(args) > 1 {
		size, err = bytesize.Parse(args[1])
	}
	if err == nil {
		err = clients.ValidateLargeWrites(perSecond, size)
	}
	return replyingOK(func(_ context.Context, p *Part) error { return p.clients.LoadLargeWrites(perSecond, size) }), err
}

// withoutArgs returns the parser of a command without arguments.
func withoutArgs(run commandFunc) commandParser {
	return func(args []string) (commandFunc, error) {
		if len(args) > 0 {
			return nil, say.Errorf("it takes nothing", "它没有参数")
		}
		return run, nil
	}
}

// parseFind parses "find master" and "find master-of KEY", which answer with a node's ID.
func parseFind(args []string) (commandFunc, error) {
	ofKey := len(args) > 0 && args[0] == "master-of"
	if len(args) != 1 && !ofKey || len(args) != 2 && ofKey {
		return nil, say.Errorf("want master, or master-of and a key", "需要 master，或 master-of 和一个键")
	}
	return func(ctx context.Context, p *Part) (string, error) {
		name := args[0]
		if ofKey {
			if name = string(view.Master); p.fleet.Plan().IsCluster() {
				name = "key:" + args[1]
			}
		}
		n, err := p.fleet.FindNode(ctx, name)
		if err != nil {
			return "", err
		}
		return n.ID(), nil
	}, nil
}
