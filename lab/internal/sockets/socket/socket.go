// Package socket describes how a client dials a real socket, so that the lab's network can do the same.
//
//	conn, err := dial(socket.With(ctx, socket.Options{TLS: config}), "tcp", addr)
package socket

import (
	"context"
	"crypto/tls"
	"net"
)

// Options are the settings of a client's own dialer. With them, the lab adds neither its time limit nor its TLS.
type Options struct {
	TLS       *tls.Config // nil for plain TCP
	KeepAlive net.KeepAliveConfig
}

type optionsKey struct{}

// With returns the context for a dial with the given options.
func With(ctx context.Context, o Options) context.Context {
	return context.WithValue(ctx, optionsKey{}, o)
}

// OptionsOf returns the options of a dial, if it has any.
func OptionsOf(ctx context.Context) (Options, bool) {
	o, ok := ctx.Value(optionsKey{}).(Options)
	return o, ok
}

type earlyResetKey struct{}

// OnEarlyReset returns the context for a dial whose connection calls note when a read gets a reset that Linux would
// deliver only after the client has sent something.
func OnEarlyReset(ctx context.Context, note func()) context.Context {
	return context.WithValue(ctx, earlyResetKey{}, note)
}

// EarlyResetNote returns the function that [OnEarlyReset] has got, or nil.
func EarlyResetNote(ctx context.Context) func() {
	note, _ := ctx.Value(earlyResetKey{}).(func())
	return note
}

// TLSFor returns the configuration for a handshake with addr. As with tls.Dialer, the host is the default server name.
func (o Options) TLSFor(addr string) *tls.Config {
	if o.TLS == nil || o.TLS.ServerName != "" {
		return o.TLS
	}
	config := o.TLS.Clone()
	config.ServerName, _, _ = net.SplitHostPort(addr) // without a host, the handshake fails
	return config
}
