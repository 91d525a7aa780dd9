package netfault

import (
	"context"
	"net"
	"net/netip"

	"redislab/lab/internal/sockets/census"
	"redislab/lab/view/rule"
)

// Connections returns how many connections of clients to a node are open at both ends, and how many there have been.
func (f *Fabric) Connections(id string) (open, total int) { return f.clients.Count(id) }

func isCounted(ctx context.Context, from string) bool {
	return rule.IsClient(from) && !census.IsLab(ctx)
}

// noteDial records who dials from a local address, for the end that will accept the connection.
func (f *Fabric) noteDial(ctx context.Context, from, local string, to netip.AddrPort) {
	f.clients.Expect(census.Dial{From: local, ToPort: int(to.Port())}, isCounted(ctx, from))
	f.mu.Lock()
	defer f.mu.Unlock()
	f.dialled[local] = from
}

// forgetFailedDial undoes noteDial.
func (f *Fabric) forgetFailedDial(local string, to netip.AddrPort) {
	f.clients.Take(census.Dial{From: local, ToPort: int(to.Port())})
	f.forgetDial(local)
}

// countAccepted counts a connection that a node or its proxy has accepted, if it is a client's.
func (f *Fabric) countAccepted(c *conn, remote, listening net.Addr) {
	counts := f.clients.Take(census.Dial{From: remote.String(), ToPort: listening.(*net.TCPAddr).Port})
	if counts && rule.IsClient(c.inLink.from) {
		f.clients.Add(c.inLink.to, func() bool { return !isClosed(c.closed) && !hasEnded(c.TCPConn) })
	}
}
