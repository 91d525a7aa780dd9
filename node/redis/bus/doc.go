// Package bus reads and writes the packets of Redis's cluster bus: version 1, as in Redis 7.0, with the extensions of
// Redis 7.2 and Valkey 8.0.
//
//	wire = bus.Append(wire, &bus.Packet{Type: bus.Ping, Sender: id, Slots: &own, …})
//
//	packet, used, err := bus.Parse(wire)
//	// used == 0: the packet is incomplete
//	// err != nil: this is not the cluster bus; close the connection
//	// packet.Ignored != "": Redis drops such a packet, and so must the caller
//
// All numbers are big-endian. A packet is a 2256-byte header followed by a body that depends on its type. The header's fields are at these offsets:
//
//	0 "RCmb"   4 total length   8 version   10 port   12 type   14 gossip entries
//	16 current epoch   24 config epoch   32 replication offset   40 sender   80 slots   2128 its master
//	2168 IP address   2214 extensions   2246 plain port   2248 bus port   2250 flags   2252 state   2253 message flags
//
// The manual doesn't show this package's names, so it promises nothing.
package bus
