package netfault

import (
	"encoding/binary"
	"math"
	"net"
	"syscall"
)

// Constants that package syscall lacks.
const (
	ipv6MinHopCount  = 73
	sockDiagByFamily = 20
)

// dropIncoming sets whether the kernel drops a socket's packets without an answer, by demanding a TTL that they don't have. If the kernel
// refuses, the silence in user space remains.
func dropIncoming(socket syscall.Conn, drop bool) {
	ttl := 0
	if drop {
		ttl = 255
	}
	if raw, err := socket.SyscallConn(); err == nil {
		_ = raw.Control(func(fd uintptr) {
			_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IP, syscall.IP_MINTTL, ttl)
			_ = syscall.SetsockoptInt(int(fd), syscall.IPPROTO_IPV6, ipv6MinHopCount, ttl)
		})
	}
}

// lookUpSocket asks sock_diag(7) about one TCP socket. If it can't ask, the socket doesn't count as closed.
func lookUpSocket(local, remote net.Addr) socketState {
	fd, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return socketState{isOpen: true}
	}
	defer syscall.Close(fd)
	native := binary.NativeEndian
	request := make([]byte, 72) // nlmsghdr, inet_diag_req_v2
	native.PutUint32(request, uint32(len(request)))
	native.PutUint16(request[4:], sockDiagByFamily)
	native.PutUint16(request[6:], syscall.NLM_F_REQUEST)
	request[16], request[17] = syscall.AF_INET6, syscall.IPPROTO_TCP
	for i, addr := range []*net.TCPAddr{local.(*net.TCPAddr), remote.(*net.TCPAddr)} {
		ip := addr.AddrPort().Addr().Unmap()
		if ip.Is4() {
			request[16] = syscall.AF_INET
		}
		binary.BigEndian.PutUint16(request[24+2*i:], uint16(addr.Port))
		copy(request[28+16*i:], ip.AsSlice())
	}
	native.PutUint64(request[64:], math.MaxUint64) // INET_DIAG_NOCOOKIE
	_, _ = syscall.Write(fd, request)              // after an error, there is no reply
	reply := make([]byte, 88)                      // nlmsghdr, inet_diag_msg
	if _, _, err := syscall.Recvfrom(fd, reply, syscall.MSG_DONTWAIT); err != nil {
		return socketState{isOpen: true}
	}
	kind, remotePort, unacked, inode := native.Uint16(reply[4:]), native.Uint16(reply[22:]), native.Uint32(reply[76:]), native.Uint32(reply[84:])
	if kind != sockDiagByFamily || remotePort == 0 { // nothing, or only a listener on that port
		return socketState{}
	}
	return socketState{exists: true, isOpen: inode != 0, hasUnacked: unacked > 0}
}
