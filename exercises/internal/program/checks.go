package program

import (
	"context"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// Try returns a Step.Do that types a command which may fail, and stores its output.
func Try(c kit.Cmd) expect.Action {
	return func(ctx context.Context, r *kit.Run) error {
		typed, err := r.Type(ctx, c)
		if err == nil {
			kit.Key[string](c.Line).Set(r, typed[0].Reply)
		}
		return err
	}
}

// NotEmpty expects that redis-cli has refused the last Try of a command, because a node is not empty.
func NotEmpty(c kit.Cmd, node string) kit.Check {
	return Printed(c, "Node {addr:"+node+"} is not empty").Named("redis-cli has refused: "+node+" is not empty", "redis-cli 已拒绝："+node+" 不是空的")
}

// Printed expects a text in the output of the last Try of a command.
func Printed(c kit.Cmd, text string) kit.Check {
	return expect.That("the output says: "+text, "输出中有："+text, func(_ context.Context, r *kit.Run) (string, error) {
		r.CiteSource(kit.FromOutput)
		output, err := kit.Key[string](c.Line).Get(r)
		if err != nil {
			return "", err
		}
		want := r.Expand(text)
		if strings.Contains(output, want) {
			return want, nil
		}
		return lastLine(output), r.Errorf("the reason is not %q", "原因不是 %q", want)
	})
}

// CheckPasses expects redis-cli --cluster check to find no problem. Until then, redis-cli refuses to add nodes and to move slots.
func CheckPasses(member string) kit.Check {
	return expect.That("redis-cli --cluster check finds no problem", "redis-cli --cluster check 没有发现问题",
		func(ctx context.Context, r *kit.Run) (string, error) {
			r.CiteSource(kit.FromOutput)
			output, err := r.Lab.Exec(ctx, r.Expand(Check(member).Line))
			if err != nil {
				return "", err
			}
			return r.Say("%s Exit status 0.", "%s 退出码为 0。", lastLine(output)), nil
		}).In(expect.GossipWithin)
}

func lastLine(text string) string { return text[strings.LastIndex(text, "\n")+1:] }
