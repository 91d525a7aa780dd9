package transport

import "redislab/node/io/host"

// FinalSender is a Client that may still send output after the node has ended, as far as the other side takes it at once.
type FinalSender interface {
	// FinalSender reports whether Take should be called for the remaining output. It is called inside, after the end of the node.
	FinalSender() bool
}

// hasFinalOutput reports whether a client still has output after the end of the node.
func hasFinalOutput(h *host.Host, c Client) (yes bool) {
	p, ok := c.(FinalSender)
	if ok {
		h.Inspect(func() { yes = p.FinalSender() })
	}
	return yes
}

// sendFinalOutput writes rest and all remaining output of a FinalSender client, until write reports that the other side takes no more.
func sendFinalOutput(h *host.Host, c Client, rest []byte, write func([]byte) bool) {
	if !hasFinalOutput(h, c) {
		return
	}
	for len(rest) == 0 || write(rest) {
		h.Inspect(func() { rest, _ = c.Take() })
		if len(rest) == 0 {
			return
		}
	}
}

// onNodeEnd closes the connection when the node ends. If the client is FinalSender, the writer closes it after the last output.
func (s *Stream) onNodeEnd() {
	if !hasFinalOutput(s.host, s.client) {
		s.closeNow()
		return
	}
	s.shortenWriteDeadline()
	s.wakeWriter()
}

// awaitFinalOutput keeps the connection open until the writer has sent the last output.
func (s *Stream) awaitFinalOutput() {
	if hasFinalOutput(s.host, s.client) {
		<-s.writerDone
	}
}
