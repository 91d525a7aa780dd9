package faults

import (
	"context"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/say"
)

func newIP() Fault {
	return Fault{
		Name: "new-ip", Args: "NODE", Help: text("restart it with a new IP", "用新 IP 重启"),
		parse: parseNewIP, Method: "NewIP(ctx)", Needs: backend.CanChangeIP,
		Example: fault.Example{Args: "node-1", Changes: "address"},
		Menu: fault.Menu{
			Key: "n", Label: text("new IP", "更换 IP"), Note: text("restart under another address", "换一个地址重启"),
			More: true, AllNodes: true,
		},
		Search: fault.Search{Weight: 6, HitsSentinels: true, Exclusive: true},
	}
}

func parseNewIP(names []string) (Run, error) {
	return replyingOK(func(ctx context.Context, p *Part) error {
		var nodes []*fleet.Node
		for _, name := range names {
			found, err := p.fleet.FindNodes(ctx, name)
			if err != nil {
				return err
			}
			nodes = append(nodes, found...)
		}
		return p.audit.Record(ctx, audit.Change("new-ip "+strings.Join(names, " ")), audit.FailsIfUnknown, p.fleet.NewIPs(ctx, nodes))
	}), RequireNodes(names)
}

// NewIP restarts a node under an IP address that is new to the lab.
func (p *Part) NewIP(ctx context.Context, n *fleet.Node) error {
	err := p.fleet.NewIPs(ctx, []*fleet.Node{n})
	return p.audit.Record(ctx, audit.ChangeOf(n, "new-ip", ""), audit.FailsThroughAll, err)
}

func takeIP() Fault {
	return Fault{
		Name: "take-ip", Args: "NODE OTHER", Help: text("restart it with another's former IP", "用其他节点以前的 IP 重启"),
		parse: parseTakeIP, Needs: backend.CanChangeIP,
		Example: fault.Example{
			Topology: "one-to-many:1 ips=own", Setup: "kill node-2", Args: "node-1 node-2", Changes: "address",
		},
		Menu: fault.Menu{
			Key: "t", Label: text("take an IP", "占用 IP"),
			Note: text("restart under another node's old address", "用另一个节点的旧地址重启"), More: true, FollowsOther: true,
			OneNode: true,
		},
		Search: fault.Search{Weight: 2, Exclusive: true},
	}
}

func parseTakeIP(names []string) (Run, error) {
	if len(names) != 2 {
		return nil, say.Errorf("want the node that restarts, and the node whose IP it gets", "需要两个节点：要重启的节点，以及 IP 原来所属的节点")
	}
	return replyingOK(func(ctx context.Context, p *Part) error {
		n, err := p.fleet.FindNode(ctx, names[0])
		if err != nil {
			return err
		}
		other, err := p.fleet.FindNode(ctx, names[1])
		if err != nil {
			return err
		}
		return p.audit.Record(ctx, audit.ChangeOf(n, "take-ip", ""), audit.FailsIfUnknown, n.TakeIP(ctx, other))
	}), nil
}
