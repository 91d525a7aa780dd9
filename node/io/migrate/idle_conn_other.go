//go:build !linux

package migrate

import "time"

func (*targetConn) detachFromPoller() {}

func (*targetConn) attachToPoller() error { return nil }

func (*targetConn) trySend(b []byte) (rest []byte) { return b }

func (*targetConn) tryRead(int, time.Duration) bool { return false }

func (t *targetConn) close() { t.conn.Close() }
