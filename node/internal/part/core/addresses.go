package core

import (
	"cmp"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"redislab/node/redis/version"
)

// ClientPort returns the port that clients connect to: the one without TLS if there is one.
func (env *Env) ClientPort() int {
	return cmp.Or(env.PlaintextPort(), int(env.Directives.Int("tls-port")))
}

// PlaintextPort returns the port without TLS, 0 if there is none.
func (env *Env) PlaintextPort() int {
	addr, port := env.Transport.Addr(), int(env.Directives.Int("port"))
	if port == 0 && env.PicksFreePort && addr != nil {
		_, port = SplitAddr(addr.String())
	}
	return port
}

// ReplicationPort returns the port that replicas and sentinels announce: the TLS port if replication uses TLS, otherwise the port for clients.
func (env *Env) ReplicationPort() int {
	if port := env.Directives.Int("tls-port"); port != 0 && env.Directives.Bool("tls-replication") {
		return int(port)
	}
	return env.ClientPort()
}

func SplitAddr(addr string) (host string, port int) {
	host = HostOfAddr(addr)
	if i := strings.LastIndexByte(addr, ':'); i >= 0 {
		port, _ = strconv.Atoi(addr[i+1:])
	}
	return host, port
}

// Redis looks up host names on its only thread, so nothing else happens until the answer is there. It keeps no answer: a replica asks for every
// attempt to connect, MIGRATE for every new connection, and a sentinel whenever it meets a name.

// LookUp returns the IP address to dial for a host, and freezes the node for as long as the answer takes. Without Config.Resolve it
// returns the host, which the network then resolves. The caller holds the lock.
func (env *Env) LookUp(host string) (ip string, takes time.Duration, err error) {
	if _, err := netip.ParseAddr(host); err == nil || env.Config.Resolve == nil {
		return host, 0, nil
	}
	if ip, takes, err = env.Config.Resolve(host); takes > 0 {
		env.Host.Sleep(takes)
	}
	return ip, takes, err
}

// Since this release, INFO and the log name each kind of listener.
const ListenerNamesSince = version.Redis72

// ListenerInfo is one way in which clients can connect.
type ListenerInfo struct {
	InfoIndex int // in INFO; each kind has its own
	Kind      string
	BindAddrs []string
	Port      int // 0 for a Unix socket
}

func (env *Env) Listeners() (list []ListenerInfo) {
	if port := env.PlaintextPort(); port != 0 {
		list = append(list, ListenerInfo{0, "tcp", env.Directives.Bind(), port})
	}
	if path := env.Directives.String("unixsocket"); path != "" {
		list = append(list, ListenerInfo{1, "unix", []string{path}, 0})
	}
	if port := env.Directives.Int("tls-port"); port != 0 {
		list = append(list, ListenerInfo{2, "tls", env.Directives.Bind(), int(port)})
	}
	return list
}

func AddrString(a net.Addr) string {
	if a == nil {
		return "?:0"
	}
	if u, ok := a.(*net.UnixAddr); ok {
		return u.Name + ":0"
	}
	return a.String()
}

func HostOfAddr(addr string) string {
	host, _, err := net.SplitHostPort(addr)
	if err != nil {
		return addr
	}
	return host
}

// IsLocal reports whether a client counts as being on this machine. In Redis 7.0, only 127.0.0.1, ::1 and Unix sockets do; since 7.2,
// all of 127.0.0.0/8. The default version is as strict as 7.0, so that a client from 127.0.0.2 can stand for one from elsewhere.
func (env *Env) IsLocal(host string) bool {
	if env.Version != version.All && env.Version.Behaves(version.Redis72) && strings.HasPrefix(host, "127.") {
		return true
	}
	return host == "127.0.0.1" || host == "::1" || net.ParseIP(host) == nil
}
