//go:build unix

package netfault

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"syscall"
)

// dialAs connects in such a way that the accepting end can tell who dials: it binds the socket, and notes its port as from's, before
// it connects.
func (f *Fabric) dialAs(ctx context.Context, from string, ap netip.AddrPort) (*net.TCPConn, string, error) {
	var local string
	var named error
	source := f.dialSource(from, ap.Addr())
	d := net.Dialer{Control: func(_, _ string, raw syscall.RawConn) error {
		err := raw.Control(func(fd uintptr) {
			if local, named = bindTo(int(fd), source); named == nil {
				f.noteDial(ctx, from, local, ap)
			}
		})
		return cmp.Or(err, named)
	}}
	c, err := d.DialContext(ctx, "tcp", ap.String())
	if err != nil {
		f.forgetFailedDial(local, ap)
		return nil, "", err
	}
	return c.(*net.TCPConn), local, nil
}

// bindTo binds a socket to an address and any free port there.
func bindTo(fd int, host netip.Addr) (string, error) {
	if host.Is6() {
		if err := syscall.Bind(fd, &syscall.SockaddrInet6{Addr: host.As16()}); err != nil {
			return "", err
		}
	} else if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: host.As4()}); err != nil {
		return "", err
	}
	sa, err := syscall.Getsockname(fd)
	if err != nil {
		return "", err
	}
	switch sa := sa.(type) {
	case *syscall.SockaddrInet4:
		return netip.AddrPortFrom(netip.AddrFrom4(sa.Addr), uint16(sa.Port)).String(), nil
	case *syscall.SockaddrInet6:
		return netip.AddrPortFrom(netip.AddrFrom16(sa.Addr), uint16(sa.Port)).String(), nil
	}
	return "", syscall.EAFNOSUPPORT
}
