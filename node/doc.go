// Package node is a Redis-compatible server. It wires together sub-packages that are largely independent of each other, and implements
// everything that clients, masters and replicas can observe.
//
//	n, err := node.Start(ctx, node.Config{Args: []string{"--port", "0", "--bind", "127.0.0.1"}, AnyPort: true})
//	if err != nil { … }
//	defer n.Kill()
//	fmt.Println(n.Addr())
//
// # Life of a command
//
// Every command takes the same path. Suppose that a client sends SET city Paris to a master:
//
//  1. io/transport/event_loop_linux.go takes the execution lock of package host, and reads the bytes. Other operating
//     systems, TLS connections and the nodes of lab/inproc use io/transport/goroutine_conn.go.
//  2. internal/part/clients/input.go splits the bytes into commands, with the parser in package resp.
//  3. ProcessCommand in package dispatch finds the command's Spec in package command. It refuses the command if, for
//     example, the client hasn't logged in or another node owns the key.
//  4. The handler in engine/data/strings_set.go stores the value in the keyspace, and appends +OK to the client's
//     output. A handler never sees a socket, a file or a replica.
//  5. Package propagation passes the change to the append-only file and to the replicas.
//  6. FlushBatch in package dispatch writes the append-only file, if enabled. Only then does the transport send the
//     batch's replies, in one write.
//  7. On each replica, internal/part/replication/stream.go hands the command to that node's dispatcher.
//
// Each part below internal/part owns its state, and lists what it uses of the others in a struct named Needs, which
// parts.go fills in. .github/ARCHITECTURE.md#node has the groups of packages.
package node
