package metrics

// Rate is the mean of sixteen samples taken every 100 ms, like the instantaneous figures of INFO.
type Rate struct {
	samples      [16]float64
	next         int
	lastCount    int64
	lastSampleAt int64
}

// Sample records that the counter stands at n.
func (r *Rate) Sample(nowMs, n int64) {
	if passed := nowMs - r.lastSampleAt; r.lastSampleAt != 0 && passed > 0 {
		r.samples[r.next] = float64(n-r.lastCount) * 1000 / float64(passed)
		r.next = (r.next + 1) % len(r.samples)
	}
	r.lastSampleAt, r.lastCount = nowMs, n
}

// Value returns the mean rate a second.
func (r *Rate) Value() float64 {
	sum := 0.0
	for _, s := range r.samples {
		sum += s
	}
	return sum / float64(len(r.samples))
}

// Restart must be called when the counter starts again at 0. The samples stay.
func (r *Rate) Restart() { r.lastCount = 0 }
