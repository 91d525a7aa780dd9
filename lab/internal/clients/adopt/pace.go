package adopt

import (
	"sync"
	"time"
)

// pace predicts from a client's turns whether the next one will take simulated time.
type pace struct {
	mu          sync.Mutex
	takenAt     time.Time // of the present turn; zero while it is free
	wasSlow     bool      // the last turn, so go-redis may still be backing off
	announcedAt time.Time
	announced   chan struct{} // closed by the next announcement; nil if nobody waits
}

func (p *pace) noteTaken() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.takenAt = time.Now()
}

func (p *pace) noteEnded() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.wasSlow = time.Since(p.takenAt) > announcementTime
	p.takenAt = time.Time{}
}

// noteAnnouncement records that an announcement has the turn, which it keeps beyond this instant.
func (p *pace) noteAnnouncement() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.announcedAt = time.Now()
	if p.announced != nil {
		close(p.announced)
		p.announced = nil
	}
}

// isQuick reports whether a turn would end in this instant, if the sentinels answer at once.
func (p *pace) isQuick() (isQuick bool, changed <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.announced == nil {
		p.announced = make(chan struct{})
	}
	now := time.Now()
	isSlow := !p.takenAt.IsZero() && p.takenAt.Before(now)
	return !isSlow && !p.wasSlow && !p.announcedAt.Equal(now), p.announced
}
