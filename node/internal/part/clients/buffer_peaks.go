package clients

// bufferPeaks holds the largest client buffers in each of the last seconds, for INFO: the client that needed so much has often
// gone before anybody looks.
type bufferPeaks struct {
	perSecond     [8]bufferPeak
	currentSecond int64 // the current second
	rotatedAt     int64 // when rotate was last called (ms)

	resetInterval int64 // ms after which the clients' own peaks start again, negative for never
}

type bufferPeak struct{ in, out int64 }

const (
	peakResetInterval      = 5000 // ms, Redis's default
	bufferShrinkIntervalMs = 5000 // ms between two searches for buffers that idle clients do not need
)

// rotate starts a new second when it is time. It reports whether clients should forget their own peaks, and whether idle clients
// should release their buffers.
func (p *bufferPeaks) rotate(nowMs int64) (forget, shrink bool) {
	due := func(every int64) bool { return every == 0 || every > 0 && nowMs/every != p.rotatedAt/every }
	forget, shrink = due(p.resetInterval), due(bufferShrinkIntervalMs)
	p.rotatedAt = nowMs
	now := nowMs / 1000
	for s := max(p.currentSecond+1, now-int64(len(p.perSecond))+1); s <= now; s++ {
		p.perSecond[s%int64(len(p.perSecond))] = bufferPeak{}
	}
	p.currentSecond = now
	return forget, shrink
}

func (p *bufferPeaks) record(c *Client) {
	s := &p.perSecond[p.currentSecond%int64(len(p.perSecond))]
	s.in = max(s.in, int64(cap(c.QueryBuf)+c.argvMemory()))
	s.out = max(s.out, c.unsentBytes())
}

func (p *bufferPeaks) highest() (limit bufferPeak) {
	for _, s := range p.perSecond {
		limit.in, limit.out = max(limit.in, s.in), max(limit.out, s.out)
	}
	return limit
}
