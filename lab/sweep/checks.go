package sweep

import (
	"sync"
	"time"

	"redislab/lab/internal/clients/tap"
	"redislab/lab/internal/clients/traffic"
)

// checks follows the swept client from the end of Case.Run to the end of the body. A check that reads through a dead
// client sees nothing, but a worker that reconnects in the background does no harm.
type checks struct {
	mu        sync.Mutex
	began     time.Time // zero outside of the checks
	hasWorker bool      // the client has blocked or subscribed

	sentCommands  bool
	dialled       bool // after the client's death
	dialledAtOnce bool // before any simulated time had passed, so no worker had woken up
	askedForFault bool
}

func (k *checks) begin() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.began = time.Now()
}

func (k *checks) end() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.began = time.Time{}
}

// noteCommand takes a nil point for a command that is never struck.
func (k *checks) noteCommand(command tap.Command, p *point) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch {
	case command.IsSubscription(), p != nil && p.kind == traffic.Blocking:
		k.hasWorker = true
	case p != nil && !k.began.IsZero():
		k.sentCommands = true
	}
}

func (k *checks) noteDeadDial() {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !k.began.IsZero() {
		k.dialled = true
		k.dialledAtOnce = k.dialledAtOnce || time.Now().Equal(k.began)
	}
}

// noteQuestion records that the test can know of the client's death.
func (k *checks) noteQuestion() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.askedForFault = k.askedForFault || !k.began.IsZero()
}

func (k *checks) haveSentCommands() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.sentCommands
}

// haveUsedDeadClient doesn't rely on dials alone, since a pool may repeat its last error without one.
func (k *checks) haveUsedDeadClient(a attempt) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if a.settings.hasBackgroundWork {
		return k.dialledAtOnce
	}
	if a.calm.checksUseClient {
		return k.dialled || !k.askedForFault
	}
	return k.dialledAtOnce || k.dialled && !k.hasWorker
}
