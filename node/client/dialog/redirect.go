package dialog

import (
	"strconv"
	"strings"

	"redislab/node/resp"
)

// MaxHops limits how many redirections a command follows. Otherwise two nodes that redirect to each other would keep it going for ever.
const MaxHops = 16

// Redirect is a MOVED or ASK reply.
type Redirect struct {
	Slot int
	To   string // HOST:PORT
	Ask  bool   // ASKING must come before the command
}

// ReadRedirect returns where a reply of the node at the address from sends the client. ok is false for any other reply.
func ReadRedirect(r resp.Value, from string) (to Redirect, ok bool) {
	if r.Err() == nil {
		return Redirect{}, false
	}
	words := strings.Fields(r.Text)
	if len(words) != 3 || words[0] != "MOVED" && words[0] != "ASK" {
		return Redirect{}, false
	}
	addr := words[2]
	if strings.LastIndex(addr, ":") == 0 { // with cluster-preferred-endpoint-type unknown-endpoint, the host stays the same
		addr = from[:max(0, strings.LastIndex(from, ":"))] + addr
	}
	slot, err := strconv.Atoi(words[1])
	return Redirect{Slot: slot, To: addr, Ask: words[0] == "ASK"}, err == nil
}

// String returns the line that redis-cli -c prints when it follows the redirection.
func (r Redirect) String() string {
	return "-> Redirected to slot [" + strconv.Itoa(r.Slot) + "] located at " + r.To
}
