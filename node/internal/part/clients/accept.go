package clients

import (
	"fmt"
	"net"

	"redislab/node/client/secure"
	"redislab/node/engine/command"
	"redislab/node/internal/part/core"
	"redislab/node/io/transport"
	"redislab/node/redis/version"
)

// Admit registers a new connection, or refuses it: too many clients, or protected mode.
func (reg *Registry) Admit(t transport.Conn, remote, local net.Addr) (client transport.Client, refusal string) {
	addr, own := core.AddrString(remote), core.AddrString(local)
	if _, unix := local.(*net.UnixAddr); unix {
		addr = own // as in Redis: the client's end of a Unix socket has no address
	}
	taken, full := len(reg.clients), command.ErrMaxClients
	if reg.ClusterOpen {
		taken, full = taken+reg.Cluster.BusConnectionCount(), command.ErrMaxWithCluster
	}
	if int64(taken) >= reg.Directives.Int("maxclients") {
		reg.Stats.RejectedConns++
		return nil, "-" + full + "\r\n"
	}
	if !t.TLS() {
		if refusal := reg.admitConnection(addr); refusal != "" {
			return nil, refusal
		}
	}
	c := reg.NewClient(t, addr, own)
	c.UpdateMemoryAccount()
	return c, ""
}

// Shaken is called when a TLS handshake has ended. Admit leaves the check of protected mode to it, because a
// refusal can only be sent now.
func (reg *Registry) Shaken(c transport.Client, failure error) (refusal string) {
	own := c.(*Client)
	switch {
	case failure == nil:
		return reg.admitConnection(own.Addr)
	case !own.HasFlag(FlagCloseNow): // otherwise the node closed the connection itself
		reason := secure.OpenSSLReason(failure)
		if reg.Version.Behaves(version.Redis72) {
			reason += fmt.Sprintf(" (addr=%s laddr=%s)", own.Addr, own.laddr)
		}
		reg.Warnf("Error accepting a client connection: %s", reason)
	}
	return ""
}

// admitConnection counts a new connection, or refuses it because of protected mode.
func (reg *Registry) admitConnection(addr string) (refusal string) {
	if reg.Directives.Bool("protected-mode") && reg.acl.users.Default().NoPass() && !reg.IsLocal(core.HostOfAddr(addr)) {
		reg.Stats.RejectedConns++
		return "-" + ProtectedModeError(reg.Version) + "\r\n"
	}
	reg.Stats.Connections++
	return ""
}

func ProtectedModeError(v version.Version) string {
	switch {
	case v.Behaves(version.Valkey80):
		return command.ErrProtectedModeValkey
	case v.Behaves(version.Redis72):
		return command.ErrProtectedMode72
	}
	return command.ErrProtectedMode
}
