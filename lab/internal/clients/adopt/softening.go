package adopt

import (
	"sync"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// Softening is a way in which the lab makes a fault milder, mostly to keep simulated time going.
type Softening string

// The softenings. The first is what clients.Part.SoftenedDials counts.
const (
	FailedDial      Softening = "failed-dial"
	FailedHandshake Softening = "failed-handshake"
	SkippedDelay    Softening = "skipped-delay"
	SlowedRedials   Softening = "slowed-redials"
	SkippedRedials  Softening = "skipped-redials"
	EarlyReset      Softening = "early-reset"
)

// NumSoftenings is how many there are.
const NumSoftenings = 6

// AllSoftenings returns the softenings in the order of reports.
func AllSoftenings() [NumSoftenings]Softening {
	return [...]Softening{FailedDial, FailedHandshake, SkippedDelay, SlowedRedials, SkippedRedials, EarlyReset}
}

// Text says what the lab has done, and what a real network would do.
func (s Softening) Text() say.Text {
	switch s {
	case FailedDial:
		return say.Textf(
			"A reconnect to a silent node failed at once, because the client held a mutex. A real one would wait.",
			"客户端持有互斥锁，所以对无响应节点的重连立即失败了。真实的重连会等待。")
	case FailedHandshake:
		return say.Textf(
			"A handshake with a silent node failed at once, because the client held a mutex. A real one would wait.",
			"客户端持有互斥锁，所以与无响应节点的握手立即失败了。真实的握手会等待。")
	case SkippedDelay:
		return say.Textf(
			"A reconnect over a slow or lossy link took no time, because the client held a mutex. A real one would wait.",
			"客户端持有互斥锁，所以经过缓慢或丢包链路的重连没有花费时间。真实的重连会等待。")
	case SlowedRedials:
		return say.Textf("A client redialed the sentinels without a pause, so the lab delayed each dial by %s. "+
			"On a real network, it would dial thousands of times a second.",
			"客户端不停顿地重连哨兵，所以实验环境把每次连接推迟了 %s。在真实网络中，它每秒会连接数千次。", stormDelay)
	case SkippedRedials:
		return say.Textf("A go-redis client that wasn't passed to Lab.Adopt gave up on a dead sentinel at once. "+
			"On a real network, it would first dial again for seconds.",
			"没有传给 Lab.Adopt 的 go-redis 客户端立即放弃了已宕机的哨兵。在真实网络中，它会先重试几秒。")
	case EarlyReset:
		return say.Textf("A waiting read got a reset as soon as its node had power again. "+
			"On a real network, it would wait until the client sends a request or a keepalive probe.",
			"节点一恢复供电，等待中的读取就收到了连接重置。在真实网络中，它会一直等到客户端发出请求或 keepalive 探测。")
	}
	return say.Textf("%s", "%s", string(s))
}

// Softenings records those that a lab has used. The zero value is ready, and it is safe for concurrent use.
type Softenings struct {
	mu     sync.Mutex
	counts map[Softening]int
}

// Note records one use.
func (r *Softenings) Note(s Softening) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.counts == nil {
		r.counts = map[Softening]int{}
	}
	r.counts[s]++
}

// Clear forgets all uses.
func (r *Softenings) Clear() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.counts = nil
}

// Count returns how often one was used.
func (r *Softenings) Count(s Softening) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.counts[s]
}

// Used returns those that were used.
func (r *Softenings) Used() []Softening {
	all := AllSoftenings()
	return lists.Filter(all[:], func(s Softening) bool { return r.Count(s) > 0 })
}

// SkippedSilence tells the user what a search or replay has done for a client that can't wait for a sentinel.
func SkippedSilence() say.Text {
	return say.Textf("A silent sentinel gave a client an error at once, to keep simulated time going. "+
		"On a real network, that client would wait, and might stay stuck. "+
		"To test that, pass a go-redis client to Lab.Adopt, or use explore.InProcessTime().",
		"为了让模拟时间继续，无响应的哨兵立即向客户端返回了错误。在真实网络中，该客户端会等待，并可能一直卡住。"+
			"要测试这种情况，请把 go-redis 客户端传给 Lab.Adopt，或使用 explore.InProcessTime()。")
}
