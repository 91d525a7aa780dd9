package netfault

import (
	"context"
	"net"
	"net/netip"
)

// dialAs connects in such a way that the accepting end can tell who dials: it notes a free port as from's, and dials from there. Windows
// doesn't connect a socket that Control has bound.
func (f *Fabric) dialAs(ctx context.Context, from string, ap netip.AddrPort) (*net.TCPConn, string, error) {
	free, err := net.ListenTCP("tcp", net.TCPAddrFromAddrPort(netip.AddrPortFrom(f.dialSource(from, ap.Addr()), 0)))
	if err != nil {
		return nil, "", err
	}
	local := free.Addr()
	if err := free.Close(); err != nil {
		return nil, "", err
	}
	f.noteDial(ctx, from, local.String(), ap)
	d := net.Dialer{LocalAddr: local}
	c, err := d.DialContext(ctx, "tcp", ap.String())
	if err != nil {
		f.forgetFailedDial(local.String(), ap)
		return nil, "", err
	}
	return c.(*net.TCPConn), local.String(), nil
}
