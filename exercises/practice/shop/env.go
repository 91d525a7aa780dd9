// Package shop is a small web shop on Redis. Each numbered file is one exercise, and its test breaks Redis under it.
//
// Each function's comment is its contract. Unless it says otherwise, it promises nothing in these cases:
//
//   - Redis loses a write that it has acknowledged, or a key has another type than the comment names.
//   - The network delays a request that has timed out, so that it arrives after a later one.
//   - A replaced master still answers the shop, while the shop's sentinel is down or hasn't heard of the failover.
//   - No sentinel answers when the shop needs a new connection.
//   - With sentinels or in a cluster, a healthy node takes over a second to answer.
//   - A node leaves its cluster, or is cut off from the rest of its cluster but still answers the shop.
//   - An outage or a wait lasts for more than ten minutes.
package shop

import (
	"context"
	"io"
	"net"
)

// Env tells a part of the shop where Redis is. In production, it would come from the configuration.
type Env struct {
	Master   string   // the master's address when the shop starts; a cluster has several, so use Nodes there
	Replicas []string // the addresses of its replicas

	MasterName string   // the name under which the sentinels know the master
	Sentinels  []string // the addresses of the sentinels

	Nodes []string // the addresses of a cluster's nodes

	// Dialer connects to the simulated network. Put it in the options of every client.
	// Simulated time stops while a goroutine waits for a mutex, so hold none while you sleep or wait for Redis.
	Dialer func(ctx context.Context, network, addr string) (net.Conn, error)

	// CloseAtExit closes a client when the shop shuts down. Call it right after you make a client, and for anything
	// else that stays open for good, such as a shared subscription.
	CloseAtExit func(io.Closer)
}
