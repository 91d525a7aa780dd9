package transport

import (
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"redislab/node/base/files"
	"redislab/node/base/syserr"
	"redislab/node/io/host"
)

// ListenPort is a port on which clients connect.
type ListenPort struct {
	Port int64
	TLS  bool
}

// listener is an open port with the address that was asked for.
type listener struct {
	net.Listener
	requestedAddr string
	tls           bool
}

// endpoint is an address to listen on.
type endpoint struct {
	host, requestedAddr string
	optional            bool
	port                ListenPort
}

func (p endpoint) matches(l listener) bool {
	return l.requestedAddr == p.requestedAddr && l.tls == p.port.TLS
}

// endpoints returns the addresses to listen on: every host with every port.
func endpoints(hosts []string, doors []ListenPort) (all []endpoint) {
	for _, door := range doors {
		for _, host := range hosts {
			host, optional := strings.CutPrefix(host, "-")
			p := endpoint{host, listenAddr(host, door.Port), optional, door}
			if !slices.ContainsFunc(all, func(q endpoint) bool { return q.requestedAddr == p.requestedAddr && q.port.TLS == door.TLS }) {
				all = append(all, p)
			}
		}
	}
	return all
}

// Bind makes the server listen on exactly these hosts, written as in `bind`, with all doors on each. It first closes the listeners that are
// no longer wanted: one that listens on all interfaces would block the port. Existing connections stay open. A host with a leading '-' may
// be unavailable. If any other host fails, Bind reopens the former listeners and returns a *ListenError with the door that failed. It must be
// called inside.
func (s *Server) Bind(hosts []string, doors ...ListenPort) error {
	wanted := endpoints(hosts, doors)
	closed := s.closeUnwantedListeners(wanted)
	var now, opened []listener
	for _, p := range wanted {
		if i := slices.IndexFunc(s.listeners, p.matches); i >= 0 {
			now = append(now, s.listeners[i])
			continue
		}
		ln, err := p.listen(s.host)
		if err != nil {
			for _, l := range opened {
				hangUp(l.Listener) // it has not accepted anybody yet
			}
			s.reopenListeners(closed)
			return &ListenError{p.port, err, p.host}
		}
		if ln != nil {
			opened = append(opened, listener{ln, p.requestedAddr, p.port.TLS})
			now = append(now, opened[len(opened)-1])
		}
	}
	for _, l := range s.listeners {
		if isUnix(l) {
			now = append(now, l)
		}
	}
	s.listeners = now
	for _, l := range opened {
		s.host.Go(func() { s.accept(l) })
	}
	return nil
}

func isUnix(l listener) bool { return l.Addr().Network() == "unix" }

// closeUnwantedListeners closes the TCP listeners that are not wanted and returns them.
func (s *Server) closeUnwantedListeners(wanted []endpoint) (closed []listener) {
	var left []listener
	for _, l := range s.listeners {
		if isUnix(l) || slices.ContainsFunc(wanted, func(p endpoint) bool { return p.matches(l) }) {
			left = append(left, l)
			continue
		}
		hangUp(l.Listener) // this also ends its accept loop
		closed = append(closed, l)
	}
	s.listeners = left
	return closed
}

// reopenListeners opens closed listeners again on the same addresses. A listener whose port has been taken meanwhile is lost.
func (s *Server) reopenListeners(closed []listener) {
	for _, l := range closed {
		ln, err := s.host.Listen("tcp", l.Addr().String())
		if err != nil {
			s.host.Warnf("Could not listen on %s again: %s", l.Addr(), syserr.Call(err))
			continue
		}
		l.Listener = ln
		s.listeners = append(s.listeners, l)
		s.host.Go(func() { s.accept(l) })
	}
}

// listen listens on the place. It returns nil without an error if the address is optional and unavailable.
func (p endpoint) listen(h *host.Host) (net.Listener, error) {
	ln, err := h.Listen("tcp", p.requestedAddr)
	if err == nil {
		return ln, nil
	}
	h.Warnf("Warning: Could not create server TCP listening socket %s:%d: %s", p.host, p.port.Port, syserr.Call(err))
	if p.optional && syserr.Is(err, syscall.EADDRNOTAVAIL) || syserr.Is(err, syscall.EAFNOSUPPORT) || syserr.Is(err, syscall.EPROTONOSUPPORT) {
		return nil, nil // there is no such address, or no IPv6 at all
	}
	return nil, err
}

// ListenError says which port could not be opened.
type ListenError struct {
	ListenPort
	Err  error // says where
	Host string
}

func (e *ListenError) Error() string { return e.Err.Error() }
func (e *ListenError) Unwrap() error { return e.Err }

// Listen opens a port on hosts, written as in `bind`, for connections other than those of clients. It must be called inside.
func Listen(h *host.Host, hosts []string, port int) (opened []net.Listener, err error) {
	for _, p := range endpoints(hosts, []ListenPort{{Port: int64(port)}}) {
		ln, err := p.listen(h)
		if err != nil {
			for _, l := range opened {
				l.Close()
			}
			return nil, err // which says where
		}
		if ln != nil {
			opened = append(opened, ln)
		}
	}
	if len(opened) == 0 {
		return nil, errors.New("no address is available")
	}
	return opened, nil
}

// listenAddr returns the listening address for a host of `bind`.
func listenAddr(host string, port int64) string {
	switch host {
	case "*":
		host = "0.0.0.0"
	case "::*":
		host = "::"
	}
	return net.JoinHostPort(host, strconv.FormatInt(port, 10))
}

// BindUnix also listens on a Unix socket. perm is the mode of its file, 0 for the default. It must be called inside.
func (s *Server) BindUnix(path string, perm os.FileMode) error {
	if info, err := os.Lstat(path); err == nil && !info.IsDir() { // Remove would also delete an empty directory
		_ = files.Remove(path)
	}
	ln, err := s.host.Listen("unix", path)
	if err != nil {
		reason := "bind: " + syserr.Text(err)
		if limit := len(syscall.RawSockaddrUnix{}.Path); errors.Is(err, syscall.EINVAL) && len(path) >= limit {
			reason = fmt.Sprintf("unix socket path too long (%d), must be under %d", len(path), limit)
		}
		s.host.Warnf("Failed opening Unix socket: %s", reason)
		return syserr.Say(err, fmt.Sprintf("Failed opening Unix socket: %s. Check `unixsocket`: %s", reason, path))
	}
	if perm != 0 {
		if err := os.Chmod(path, perm); err != nil {
			return fmt.Errorf("setting the mode of the Unix socket: %w", syserr.Plain(err))
		}
	}
	l := listener{Listener: ln, requestedAddr: path}
	s.listeners = append(s.listeners, l)
	s.host.Go(func() { s.accept(l) })
	return nil
}

// Addr returns the address of the first listener, or nil if there is none. It must be called inside.
func (s *Server) Addr() net.Addr {
	if len(s.listeners) == 0 {
		return nil
	}
	return s.listeners[0].Addr()
}

// Close closes the listeners. It must be called inside, after the node has ended. The connections then end by themselves.
func (s *Server) Close() {
	for _, l := range s.listeners {
		hangUp(l.Listener)
	}
	s.Wake()
}
