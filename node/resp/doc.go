// Package resp implements versions 2 and 3 of the Redis serialization protocol, for both clients and servers. It works on buffers, not connections.
//
// A server uses a [Reader] to split client input into commands and a [Writer] to append replies. A client encodes commands with [AppendCommand], and
// decodes replies with a [Parser] if they are already buffered or with [ReadValue] if it has to wait for them. A [Value] prints the way redis-cli
// does. [SplitArgs] splits a command line into words, and [Quote] is its inverse.
package resp
