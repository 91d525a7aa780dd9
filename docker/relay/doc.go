// Package relay carries connections into and out of a network that this process is not in, such as a network of containers.
//
// A program in that network runs [Serve]. [Tunnel.Connect] connects to it and returns a [Way], which can dial
// addresses in the network from here, and listen there for connections that come from inside.
//
//	way, err := tunnel.Connect(ctx, "172.17.0.2:7")
//	node, err := way.Dial(ctx, netip.MustParseAddr("127.0.0.1"), "127.0.1.1:6379") // a server in that network
//	l, err := way.Listen("127.0.0.1:6379")                                       // accepts connections from that network
//
// Each carried connection uses its own connection between the two sides, so that each side notices at once when the other one ends
// it. Such a connection begins with a request line and an answer line.
//
// Where no port of the relay can be reached, a [Tunnel] carries these connections over the relay's standard input and output.
//
// The manual doesn't show this package's names, so it promises nothing.
package relay
