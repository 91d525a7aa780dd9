// Package console is the small redis-cli at a lesson's prompt, which sends commands and shows their replies. It sends
// typed lines to any node, over one connection per node, and prints replies as redis-cli does on a terminal.
//
// A Client can be used on its own:
//
//	c := console.NewClient("127.0.0.1:6379", dial)
//	fmt.Print(c.Do(ctx, []string{"LRANGE", "list", "0", "-1"})) // 1) "a"\n2) "b"\n
//
// Model adds a prompt with history, for use in a bubbletea program.
package console
