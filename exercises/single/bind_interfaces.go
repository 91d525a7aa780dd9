package single

import (
	"cmp"
	"context"
	"net"
	"strings"
	"syscall"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/backend"
	"redislab/node/base/syserr"
)

// secondInterfaceIP stands for a second network card of the machine.
const secondInterfaceIP = "127.0.0.2"

const firstInterfaceVal kit.Key[string] = "bind"

// bindLesson: clients can only reach a node through the interfaces that it listens on.
func bindLesson() kit.Exercise {
	return kit.Exercise{
		ID: "single/bind", Chapter: chapterID, Items: []int{10},
		After:    []string{"single/first-node"},
		Topology: lab.Single, Needs: []backend.Capability{backend.CanHosts},
		Steps: []kit.Step{
			{
				Name: "one",
				Answer: expect.Shown(expect.If(expectConnectionRefusedOn(secondInterfaceIP), "no-connection"),
					expect.If(expectServedOn(secondInterfaceIP), "served"), expect.If(expectCommandRefusedOn(secondInterfaceIP), "refused")),
				Do: func(ctx context.Context, r *kit.Run) error {
					v, err := expect.ConfigValue(ctx, r, "node-1", "bind")
					firstInterfaceVal.Set(r, v)
					return err
				},
				Look:   []kit.Cmd{kit.At("node-1", "CONFIG GET bind")},
				Checks: []kit.Check{expect.Up("node-1").For(10), expectConnectionRefusedOn(secondInterfaceIP)},
			},
			{
				Name:     "two",
				Commands: []kit.Cmd{kit.At("node-1", `CONFIG SET bind "{val:bind} `+secondInterfaceIP+`"`)},
				Checks:   []kit.Check{expect.Up("node-1"), expectServedOn(secondInterfaceIP)},
			},
			{
				Name:     "back",
				Commands: []kit.Cmd{kit.At("node-1", `CONFIG SET bind "{val:bind}"`)},
				Checks:   []kit.Check{expect.Up("node-1"), expectConnectionRefusedOn(secondInterfaceIP)},
			},
		},
	}
}

// pingViaInterface connects to the node through an interface and sends PING. refused is the node's error reply, if it sends one.
func pingViaInterface(ctx context.Context, r *kit.Run, host string) (seen string, refused, err error) {
	port, err := expect.ConfigValue(ctx, r, "node-1", "port")
	if err != nil {
		return "", nil, err
	}
	addr := net.JoinHostPort(host, port)
	c, err := r.WireAddr(ctx, addr)
	if err != nil {
		return addr, nil, err
	}
	defer func() { _ = c.Close() }()
	v, err := c.Do("PING")
	return r.Say("%s answers %s", "%s 返回 %s", addr, v), v.Err(), err
}

func expectConnectionRefusedOn(host string) kit.Check {
	return expect.That("a connection to "+host+" is refused", "连接 "+host+" 被拒绝",
		func(ctx context.Context, r *kit.Run) (string, error) {
			seen, _, err := pingViaInterface(ctx, r, host)
			if err == nil {
				return seen, r.Errorf("the connection was accepted", "连接被接受了")
			}
			if !syserr.Is(err, syscall.ECONNREFUSED) && !strings.Contains(err.Error(), "refused") {
				return seen, err
			}
			return r.Say("%s: connection refused", "%s：连接被拒绝", seen), nil
		}).For(10)
}

func expectServedOn(host string) kit.Check {
	return expect.That("the node answers on "+host, "节点在 "+host+" 上有响应",
		func(ctx context.Context, r *kit.Run) (string, error) {
			seen, refused, err := pingViaInterface(ctx, r, host)
			return seen, cmp.Or(err, refused)
		}).For(10)
}

// expectCommandRefusedOn expects the node to accept a connection there, and to refuse the command.
func expectCommandRefusedOn(host string) kit.Check {
	return expect.That("the node refuses commands on "+host, "节点在 "+host+" 上拒绝执行命令",
		func(ctx context.Context, r *kit.Run) (string, error) {
			seen, refused, err := pingViaInterface(ctx, r, host)
			if err == nil && refused == nil {
				err = r.Errorf("the command was not refused", "命令没有被拒绝")
			}
			return seen, err
		})
}
