//go:build !linux

package watch

import sockets "github.com/shirou/gopsutil/v4/net"

// tcpSockets lists the TCP sockets. On macOS, gopsutil runs lsof for this call, and lacks its cheaper variants.
func tcpSockets() ([]sockets.ConnectionStat, error) { return sockets.Connections("tcp") }
