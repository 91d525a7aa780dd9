//go:build !linux

package migrate

import "time"

func (*target) detachFromPoller() {}

func (*target) attachToPoller() error { return nil }

func (*target) trySend(b []byte) (rest []byte) { return b }

func (*target) tryRead(int, time.Duration) bool { return false }

func (t *target) close() { t.conn.Close() }
