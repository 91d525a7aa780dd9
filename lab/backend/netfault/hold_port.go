package netfault

import "net"

// holdPort closes the listener of a node that has ended, but keeps its port until the node listens there again. Otherwise a stranger could
// take the port, such as the node of another lab, and others would take it for the node that has died: a cluster that gets an answer from
// there never replaces its master. Systems that can't hold a port without listening there leave it free: see closeAndHold.
func (f *Fabric) holdPort(l net.Listener) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.holdPortLocked(l)
}

func (f *Fabric) holdPortLocked(l net.Listener) error {
	addr := l.Addr().String()
	if f.openListeners[addr] == l {
		delete(f.openListeners, addr)
	}
	if f.closed {
		return l.Close()
	}
	if tcp, ok := l.(*net.TCPListener); ok && f.isPoweredOffLocked(f.ownersByAddr[addr].nodeID) {
		if socket, err := tcp.File(); err == nil { // the copy keeps listening, so no connection is refused in between
			defer socket.Close()
			closeErr := l.Close()
			if kept, err := net.FileListener(socket); err == nil {
				f.reservedListeners[addr] = kept
			}
			return closeErr
		}
	}
	p, err := closeAndHold(l)
	if p != nil {
		f.heldPorts[addr] = p
	}
	return err
}

func (f *Fabric) isPortHeld(addr string) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.heldPorts[addr] != nil
}

// relisten listens on a held port again. It returns nil if the port isn't held. The caller holds f.mu.
func (f *Fabric) relisten(addr string) net.Listener {
	p, ok := f.heldPorts[addr]
	if !ok {
		return nil
	}
	defer f.freeHeldPort(addr)
	l, err := p.listen()
	if err != nil {
		return nil // the caller opens a new socket, and reports what is wrong
	}
	if l.Addr().String() != addr { // Linux keeps only a port that was asked for by its number
		_ = l.Close() // nobody knows of it
		return nil
	}
	return l
}

// freeHeldPort frees a held port. The caller holds f.mu.
func (f *Fabric) freeHeldPort(addr string) {
	if p, ok := f.heldPorts[addr]; ok {
		_ = p.Close() // nothing was ever sent there
		delete(f.heldPorts, addr)
	}
}
