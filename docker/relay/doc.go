// Package relay carries connections into and out of a network that this process is not in, such as a network of containers.
//
// A program in that network runs [Serve]. [Connect] connects to it and returns a [Way], which can dial addresses in the network from
// here, and listen there for connections that come from inside.
//
//	way, err := relay.Connect(ctx, "172.17.0.2:7")
//	node, err := way.Dial(ctx, netip.MustParseAddr("127.0.0.1"), "127.0.1.1:6379") // a server over there
//	l, err := way.Listen("127.0.0.1:6379")                                       // l.Accept returns who connects there
//
// Each carried connection uses a connection of its own between the two sides, so that each side notices at once when the other one ends
// it. Such a connection begins with a line that says what is wanted, and a line with the answer.
//
// Where no port of the relay can be reached, a [Tunnel] carries these connections over the relay's standard input and output.
package relay
