package decoy

import (
	"sync"
	"sync/atomic"
	"testing"
)

// current has the ports of the simulated test that is running. It is global because inproc.Sim gets nothing of the
// test. Simulated tests are never parallel.
var current atomic.Pointer[Ports]

// Current returns the ports of the running [Watch], or nil.
func Current() *Ports { return current.Load() }

// sparePorts are for the nodes and servers that a test adds.
const sparePorts = 32

// The first bytes of a command and of a TLS handshake. Anything else isn't from a Redis client.
const (
	arrayPrefix     = '*'
	handshakePrefix = 0x16
)

const strayClient = "a client has dialed a node outside the simulated network. Pass it to l.Adopt before its first " +
	"command. A failover client, a constructor that sends a command and other libraries need the Dialer " +
	`l.Dialer("client"), or c.Dialer() in a sweep`

// Watch holds ports for a simulated test with that many nodes, until stop is called. The test fails if a client sends
// a command to one of them.
func Watch(t testing.TB, nodes int) (stop func()) {
	fail := sync.OnceFunc(func() { t.Error(strayClient) })
	var sawHandshake atomic.Bool
	p := Hold(nodes+sparePorts, strayClient, func(first byte) {
		switch first {
		case arrayPrefix:
			fail()
		case handshakePrefix:
			sawHandshake.Store(true)
		}
	})
	current.Store(p)
	return func() {
		current.CompareAndSwap(p, nil)
		p.Close()
		if sawHandshake.Load() && !p.expectsHandshakes.Load() {
			fail()
		}
	}
}

// ExpectHandshakes excuses TLS handshakes in the running [Watch]: an adopted client has filled its pool before Adopt.
func ExpectHandshakes() {
	p := Current()
	if p != nil {
		p.expectsHandshakes.Store(true)
	}
}
