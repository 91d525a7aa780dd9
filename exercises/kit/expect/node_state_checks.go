package expect

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/kit"
	"redislab/lab"
	"redislab/lab/view"
)

// SyncWithin is how long replicas may take to attach: real replicas look for their master once a second.
const SyncWithin = 8 * time.Second

// Section reads all fields of a section of INFO.
func Section(ctx context.Context, r *kit.Run, node, section string) (map[string]string, error) {
	n, err := r.Node(node)
	if err != nil {
		return nil, err
	}
	return n.Info(ctx, section)
}

// Field reads one field of INFO.
func Field(ctx context.Context, r *kit.Run, node, section, field string) (string, error) {
	info, err := Section(ctx, r, node, section)
	if err != nil {
		return "", err
	}
	v, ok := info[field]
	if !ok {
		return "", r.Errorf("%s: INFO %s has no field %s", "%s：INFO %s 中没有字段 %s", node, section, field)
	}
	r.Cite(ctx, field+":"+v, "")
	return v, nil
}

// Number reads one field of INFO as a number.
func Number(ctx context.Context, r *kit.Run, node, section, field string) (int64, error) {
	v, err := Field(ctx, r, node, section, field)
	if err != nil {
		return 0, err
	}
	n, err := strconv.ParseInt(v, 10, 64)
	if err != nil {
		return 0, r.Errorf("%s: %s is %q, not a number", "%s：%s 是 %q，不是数字", node, field, v)
	}
	return n, nil
}

// Info expects a field of INFO to have a value.
func Info(node, section, field, want string) kit.Check {
	return That(fmt.Sprintf("INFO %s on %s says %s:%s", section, node, field, want),
		fmt.Sprintf("%s 的 INFO %s 显示 %s:%s", node, section, field, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := Field(ctx, r, node, section, field)
			if err == nil && v != want {
				err = r.Errorf("not %s", "不是 %s", want)
			}
			return field + ":" + v, err
		}).In(SyncWithin)
}

// Role expects a node to report this role: "master" or "slave", as the protocol calls them.
func Role(node, want string) kit.Check {
	return Info(node, "replication", "role", want)
}

// OneIsMaster expects one of two nodes to report the role of a master, as after a failover that may promote either.
func OneIsMaster(a, b string) kit.Check {
	return That(a+" or "+b+" is a master", a+" 或 "+b+" 是主节点", func(ctx context.Context, r *kit.Run) (string, error) {
		for _, node := range []string{a, b} {
			if info, err := Section(ctx, r, node, "replication"); err == nil && info["role"] == "master" {
				r.Cite(ctx, "role:master", "")
				return r.Say("%s has role:master", "%s 显示 role:master", node), nil
			}
		}
		return "", r.Errorf("neither %s nor %s is a master", "%s 和 %s 都不是主节点", a, b)
	}).In(SyncWithin)
}

// LinkUp expects a replica to be in sync with its master.
func LinkUp(node string) kit.Check { return Info(node, "replication", "master_link_status", "up") }

// LinkDown expects a replica to have lost its master.
func LinkDown(node string) kit.Check { return Info(node, "replication", "master_link_status", "down") }

// Replicas expects a node to report this many connected replicas.
func Replicas(node string, want int) kit.Check {
	return Info(node, "replication", "connected_slaves", strconv.Itoa(want))
}

// Follows expects a node to be an attached replica of another node of the lab.
func Follows(replica, master string) kit.Check {
	return That(fmt.Sprintf("%s is an attached replica of %s", replica, master),
		fmt.Sprintf("%s 是 %s 的从节点，且连接正常", replica, master),
		func(ctx context.Context, r *kit.Run) (string, error) {
			m, err := r.Node(master)
			if err != nil {
				return "", err
			}
			info, err := Section(ctx, r, replica, "replication")
			if err != nil {
				return "", err
			}
			if info["role"] == "master" {
				return "role:master", r.Errorf("not attached to %s", "没有连到 %s", m.Addr())
			}
			addr := info["master_host"] + ":" + info["master_port"]
			seen := r.Say("master_link_status:%s, to %s", "master_link_status:%s，主节点 %s", info["master_link_status"], addr)
			if addr == m.Addr() && !isAttached(info, m) {
				return seen, r.Errorf("the link isn't up", "连接还没有建立")
			} else if !isAttached(info, m) {
				return seen, r.Errorf("not attached to %s", "没有连到 %s", m.Addr())
			}
			r.Cite(ctx, "master_link_status:up master_port:"+info["master_port"], master)
			return seen, nil
		}).In(SyncWithin)
}

// isAttached reports whether INFO replication shows a working link to a master.
func isAttached(info map[string]string, master *lab.Node) bool {
	addr := strings.Replace(info["master_host"]+":"+info["master_port"], "localhost:", "127.0.0.1:", 1)
	return info["role"] == "slave" && addr == master.Addr() && info["master_link_status"] == "up"
}

// Config expects a directive to have a value.
func Config(node, name, want string) kit.Check {
	return That(fmt.Sprintf("CONFIG GET %s on %s is %q", name, node, want),
		fmt.Sprintf("%s 的 CONFIG GET %s 是 %q", node, name, want),
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := ConfigValue(ctx, r, node, name)
			if err == nil && v != want {
				err = r.Errorf("not %q", "不是 %q", want)
			}
			return v, err
		})
}

// ConfigValue returns the value of one directive.
func ConfigValue(ctx context.Context, r *kit.Run, node, name string) (string, error) {
	n, err := r.Node(node)
	if err != nil {
		return "", err
	}
	name = strings.ToLower(name) // some servers reply with the name in the case of the request
	m, err := n.Client().ConfigGet(ctx, name).Result()
	if err != nil {
		return "", fmt.Errorf("%s: CONFIG GET %s: %w", node, name, err)
	}
	v, ok := m[name]
	if !ok {
		return "", r.Errorf("%s has no directive %s", "%s 没有配置项 %s", node, name)
	}
	return v, nil
}

// Up expects a node to answer PING on a new connection. An error reply counts too: a node that refuses is
// alive.
func Up(node string) kit.Check {
	return That(node+" answers PING", node+" 能响应 PING",
		func(ctx context.Context, r *kit.Run) (string, error) {
			return ping(ctx, r, node)
		})
}

// ping returns a node's reply to PING on a new connection, which may be an error reply.
func ping(ctx context.Context, r *kit.Run, node string) (string, error) {
	err := r.Call(node, func(c *redis.Client) redis.Cmder { return c.Ping(ctx) })
	if reply := redis.Error(nil); errors.As(err, &reply) {
		return reply.Error(), nil
	}
	if err != nil {
		return "", fmt.Errorf("%s: %w", node, err)
	}
	return "PONG", nil
}

// Down expects a node to accept no connections. A paused node does not answer either, but it is not down.
func Down(node string) kit.Check {
	return That(node+" is down", node+" 已不在运行",
		func(ctx context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(node)
			if err != nil {
				return "", err
			}
			if n.State() == view.StatePaused {
				return "", r.Errorf("%s is paused, not down", "%s 只是暂停，并没有停止", n.ID())
			}
			if reply, err := ping(ctx, r, node); err == nil {
				return reply, r.Errorf("%s still answers", "%s 仍在响应", node)
			}
			return r.Say("no answer from %s", "%s 没有响应", n.Addr()), nil
		})
}

// Logged expects a line of a node's log to contain part, in the words of Redis or of the node's Valkey.
func Logged(node, part string) kit.Check {
	return That(fmt.Sprintf("the log of %s has %q", node, part), fmt.Sprintf("%s 的日志里有 %q", node, part),
		func(_ context.Context, r *kit.Run) (string, error) {
			n, err := r.Node(node)
			if err != nil {
				return "", err
			}
			logs, has := r.Logs(n), LogMatcher(n)
			for i := len(logs) - 1; i >= 0; i-- {
				if has(logs[i], part) {
					return logs[i], nil
				}
			}
			return "", r.Errorf("not found in %s", "%s 行日志里都没有", kit.Count(len(logs), "line", "lines"))
		}).In(SyncWithin)
}
