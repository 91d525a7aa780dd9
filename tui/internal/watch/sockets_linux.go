package watch

import sockets "github.com/shirou/gopsutil/v4/net"

// tcpSockets lists the TCP sockets. Their owners' user IDs would cost a file read for each socket.
func tcpSockets() ([]sockets.ConnectionStat, error) { return sockets.ConnectionsWithoutUids("tcp") }
