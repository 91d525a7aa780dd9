package lab

import (
	"context"
	"errors"
	"fmt"

	"redislab/lab/backend"
	"redislab/lab/base/secret"
	"redislab/lab/commands"
	"redislab/lab/internal/nodes/topology"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/binding"
	"redislab/lab/internal/part/clients"
	"redislab/lab/internal/part/faults"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/part/launch"
	"redislab/lab/internal/part/moments"
	"redislab/lab/internal/part/reshape"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/internal/runtime/lifetime"
	"redislab/lab/say"
)

// Start launches every node of the topology, masters first, and returns when all of them accept connections. From here
// on, the backend belongs to the lab. If Start fails, it closes the backend.
//
// However slow the start is, it causes no failover. In real time, sentinels and the nodes of a cluster begin with a
// long failure timeout, and the lab sets the configured one when they all run. It can't do that for a node with
// rename-command, aclfile, include or "user default".
func Start(ctx context.Context, t Topology, b Backend, opts ...Option) (*Lab, error) {
	if b == nil {
		return nil, fmt.Errorf("starting lab %q: there is no backend to run it on", t.Name)
	}
	l := newLab(b)
	l.parts.Fleet.Roster.Describe(t.Name, t.Text, t.TLS)
	for _, o := range opts {
		o(l)
	}
	if l.from != nil {
		t = l.from.Topology() // which has the password already
		l.parts.Fleet.Roster.Describe(t.Name, t.Text, false)
	} else if l.password != "" {
		t = Topology(t.plan().WithPassword(l.password))
	}
	if err := l.start(caller.Enter(ctx), t.clone().plan()); err != nil {
		l.parts.Fleet.KeptData.Abandon()
		if ctx.Err() != nil { // other errors don't depend on time
			err = l.Overload().Explain(err)
		}
		err = secret.HideError(err, t.Text) // a node quotes the line that it refuses
		err = say.Errorf("starting lab %q on %s: %w", "启动实验环境 %q（%s）：%w", t.Name, b.Name(), err)
		return nil, errors.Join(err, l.close())
	}
	return l, nil
}

// newLab makes the parts from the bottom up. The functions that it gives them are all that leads upward.
func newLab(b Backend) *Lab {
	l := new(Lab)
	p := &l.parts
	p.Fleet = fleet.New(b, fleet.Hooks{
		Launching:    func(n *fleet.Node, spec *backend.LaunchSpec) { p.Faults.AddToLaunch(n, spec) },
		Disconnected: func(n *fleet.Node) { p.Clients.Disconnect(n) },
		Viewing: func(v *View, idsByAddr map[string]string) {
			v.Endpoint = p.Faults.Endpoint.View()
			p.Clients.AddToView(v, idsByAddr)
		},
		IsFault: commands.IsFault,
	})
	join := func(ctx context.Context, newcomers []*fleet.Node, wait func(context.Context) error) error {
		return p.Reshape.JoinNewcomers(ctx, newcomers, wait)
	}
	p.Launch = launch.New(p.Fleet, join)
	p.Audit = audit.New(p.Fleet)
	p.Faults = faults.New(p.Fleet, p.Audit, func() []string { return p.Clients.Ledger().LoadKeys() })
	p.Clients = clients.New(p.Fleet, p.Audit, p.Faults)
	p.Reshape = reshape.New(p.Fleet, p.Launch, p.Audit, p.Faults, p.Clients)
	p.Moments = moments.New(p.Fleet, p.Launch, p.Audit, p.Faults, p.Clients)
	p.Commands = commands.New(p.Fleet, p.Launch, p.Audit, p.Faults, p.Clients, p.Reshape, p.Moments)
	p.Binding = binding.New(p.Fleet, p.Launch, p.Audit, p.Faults, p.Clients, p.Reshape, p.Moments, p.Commands, l.close)
	return l
}

func (l *Lab) start(ctx context.Context, plan topology.Plan) error {
	p := l.parts
	plan, err := p.Launch.Prepare(plan, l.settings, l.from != nil)
	if err != nil {
		return err
	}
	if l.from != nil {
		return p.Moments.Restore(ctx, l.from.part())
	}
	p.Moments.KeepPassword(l.password)
	return p.Launch.Start(ctx, plan, func(ctx context.Context) error { return p.Faults.Endpoint.Start(ctx) })
}

// ErrClosed is the error for using a lab after Close.
var ErrClosed = lifetime.ErrClosed

// Close ends every node and leaves nothing behind: no process, port, goroutine or file, except in a folder that was
// given by the Dir option. There, it returns an error for each node that can't save its data. It may be called more
// than once. In a [Strict] lab without a test, it also returns the failures since the last reset. A test fails if it
// discards such an error, as defer does.
func (l *Lab) Close() error {
	err := l.close()
	test := l.parts.Audit.Test()
	if err == nil || test == nil {
		return err
	}
	if at, use := caller.Find().Statement(); use.IsDiscarded() {
		test.Error(at + ": " + err.Error())
	}
	return err
}

func (l *Lab) close() error {
	p := l.parts
	p.Binding.ExplainFailure()
	if !p.Fleet.BeginClose() {
		return nil
	}
	p.Clients.BeginClose()
	slips := p.Audit.SlipsSinceReset()
	if err := errors.Join(slips, p.Launch.End()); err != nil {
		return say.Errorf("closing lab: %w", "关闭实验环境：%w", err)
	}
	return nil
}
