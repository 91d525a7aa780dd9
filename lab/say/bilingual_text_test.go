package say_test

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"redislab/lab/say"
)

func TestErrorsInBothLanguages(t *testing.T) {
	noNode := say.Errorf("no node %q", "没有节点 %q", "node-9")
	for _, c := range []struct {
		err    error
		en, zh string
	}{
		{noNode, `no node "node-9"`, `没有节点 "node-9"`},
		{say.Errorf("%s of %s", "%[2]s 的 %[1]s", "slot 7", "node-1"), "slot 7 of node-1", "node-1 的 slot 7"},
		{say.Errorf("moving slots: %w", "迁移槽：%w", noNode), `moving slots: no node "node-9"`, `迁移槽：没有节点 "node-9"`},
		{fmt.Errorf("line 3: %w", noNode), `line 3: no node "node-9"`, `line 3: 没有节点 "node-9"`},
		{errors.Join(noNode, context.Canceled), "no node \"node-9\"\ncontext canceled", "没有节点 \"node-9\"\n已取消"},
		{context.Canceled, "context canceled", "已取消"},
	} {
		if en, zh := say.In(say.En, c.err), say.In(say.Zh, c.err); en != c.en || zh != c.zh {
			t.Errorf("%q, %q; want %q, %q", en, zh, c.en, c.zh)
		}
	}
	if err := say.Errorf("stopped: %w", "已停止：%w", context.Canceled); !errors.Is(err, context.Canceled) {
		t.Error("it does not wrap its argument")
	}
}

func TestTextsAreArgumentsToo(t *testing.T) {
	list := say.Join([]say.Text{say.Textf("%s is down", "%s 已下线", "node-1"), {En: "…"}}, "; ", "；")
	err := say.Errorf("not ready: %s: %w", "尚未就绪：%s：%w", list, context.Canceled)
	if got, want := say.In(say.En, err), "not ready: node-1 is down; …: context canceled"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got, want := say.In(say.Zh, err), "尚未就绪：node-1 已下线；…：已取消"; got != want {
		t.Errorf("%q, want %q", got, want)
	}
}
