package kit_test

import (
	"context"
	"fmt"
	"testing/fstest"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/inproc"
)

// The lesson's text. A real chapter embeds its Markdown files instead.
const (
	englishMarkdown = `# A copy

What the master has, the replica gets.

## write: Write

Ask {addr:node-1}.

### You write on the master. Who has the key then?

- [master] the master
- [both] both nodes

The master sends every write to its replicas.
`
	chineseMarkdown = `# 副本

主节点有的，副本也会有。

## write: 写入

去问 {addr:node-1}。

### 在主节点上写入之后，谁有这个键？

- [master] 主节点
- [both] 两个节点都有

主节点把每次写入都发给副本。
`
)

func answerWhoHasKey(ctx context.Context, r *kit.Run) (string, error) {
	if v, err := expect.Ask(ctx, r, "node-2", "GET", "city"); err != nil || v == expect.Nil {
		return "master", err
	}
	return "both", nil
}

// A complete lesson, linted and then run without a learner.
func Example() {
	files := fstest.MapFS{"first_copy.en.md": {Data: []byte(englishMarkdown)}, "first_copy.zh.md": {Data: []byte(chineseMarkdown)}}
	lessons := kit.Bind(files, kit.Exercise{
		ID:       "mine/first-copy",
		Chapter:  "mine",
		Topology: lab.OneToOne,
		Steps: []kit.Step{{
			Name:     "write",
			Answer:   answerWhoHasKey,
			Commands: []kit.Cmd{kit.At("node-1", "SET city Paris")},
			Checks:   []kit.Check{expect.Get("node-2", "city", "Paris").In(expect.SyncWithin)},
		}},
	})
	for _, err := range kit.Validate(lessons) {
		fmt.Println(err)
	}
	report, err := kit.New(lessons[0], inproc.New(), kit.Do, kit.En).RunAll(context.Background())
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, step := range report.Steps {
		fmt.Println(step.Step, "unsolved:", step.Unsolved[0].OK, "solved:", kit.AllOK(step.Results), "saw:", step.Results[0].Seen)
		fmt.Println("right is:", step.Outcome.Choice)
	}
	// Output:
	// write unsolved: false solved: true saw: Paris
	// right is: both nodes
}
