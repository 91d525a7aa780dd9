package proc

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"redislab/lab/say"
)

// NameServerIP is where the backend answers for the lab's host names, if /etc/resolv.conf names this server and no
// other. Processes ask the system's resolver, so give the lab a network and a resolv.conf of its own, as
// lab/docs/DEPLOYMENTS.md#host-names shows.
const NameServerIP = "127.0.0.153"

// systemAsksLab reports whether the system's resolver asks the lab and nobody else.
func systemAsksLab() bool {
	text, _ := os.ReadFile("/etc/resolv.conf") // without the file, it doesn't
	var servers []string
	for line := range strings.Lines(string(text)) {
		if words := strings.Fields(line); len(words) > 1 && words[0] == "nameserver" {
			servers = append(servers, words[1])
		}
	}
	return slices.Equal(servers, []string{NameServerIP})
}

// resolveFunc is backend.LaunchSpec.Resolve.
type resolveFunc = func(host string) (ip string, takes time.Duration, err error)

// nameServer answers DNS queries over UDP. Its zero value is ready for start.
type nameServer struct {
	mu   sync.Mutex
	conn net.PacketConn // nil until start
	done chan struct{}  // closed when nothing reads from conn any more
}

// start begins to answer at addr, unless the server does so already.
func (s *nameServer) start(addr string, resolve resolveFunc) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn != nil {
		return nil
	}
	conn, err := net.ListenPacket("udp", addr)
	if err != nil {
		return say.Errorf("answering for host names: %w; run one lab at a time, as the root of its network namespace",
			"应答域名查询：%w；同一个网络命名空间里一次只能运行一个实验环境，并且需要该命名空间的 root 权限", err)
	}
	s.conn, s.done = conn, make(chan struct{})
	go s.serve(resolve)
	return nil
}

func (s *nameServer) serve(resolve resolveFunc) {
	defer close(s.done)
	query := make([]byte, 1500)
	for {
		size, from, err := s.conn.ReadFrom(query)
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if reply, takes := answerQuery(query[:size], resolve); err == nil && reply != nil {
			time.AfterFunc(takes, func() { _, _ = s.conn.WriteTo(reply, from) }) // as with UDP anywhere, a reply may get lost
		}
	}
}

// answerQuery returns the reply to a query, in the format of RFC 1035, and how late it is to be sent. It returns nil for anything but a
// query with one question.
func answerQuery(query []byte, resolve resolveFunc) (reply []byte, takes time.Duration) {
	const headerSize, typeA, noSuchName = 12, "\x00\x01", 3
	if len(query) < headerSize || query[2]&0xf8 != 0 || string(query[4:6]) != "\x00\x01" {
		return nil, 0
	}
	name, at := "", headerSize
	for ; at < len(query) && query[at] != 0; at += 1 + int(query[at]) {
		name += string(query[at+1:min(len(query), at+1+int(query[at]))]) + "."
	}
	end := at + 5 // the name's last byte, the type and the class
	if end > len(query) {
		return nil, 0
	}
	text, takes, err := resolve(name)
	reply = slices.Clone(query[:end])
	reply[2], reply[3] = 0x84|query[2]&1, 0x80 // an authoritative reply from a server that has recursion
	clear(reply[6:headerSize])                 // the numbers of records
	if ip, _ := netip.ParseAddr(text); err != nil {
		reply[3] |= noSuchName
	} else if string(query[at+1:at+3]) == typeA && ip.Is4() {
		reply[7] = 1
		reply = append(reply, 0xc0, headerSize, 0, 1, 0, 1, 0, 0, 0, 0, 0, 4) // the question's name, A, IN, not to be cached, four bytes
		reply = append(reply, ip.AsSlice()...)
	}
	return reply, takes
}

// close stops the server, if it runs.
func (s *nameServer) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.conn != nil {
		_ = s.conn.Close() // nothing is buffered
		<-s.done
	}
}
