package replication

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/engine/config"
	"redislab/node/engine/persist"
	"redislab/node/internal/part/storage"
	"redislab/node/machine/repl"
)

// In a full sync, the data that a master stands for goes before the RDB. Each step is a line "#SENT TOTAL", where TOTAL is 0 in a diskless
// sync. The lines are padded, so that a replica that is cut off or doesn't read soon blocks the master's writes.

// standInLineSize is the size of such a line.
const standInLineSize = 32 << 10

// standInLink is a connection of a lab's network.
type standInLink interface {
	// Uplink reports whether the other end is a node of the lab, and returns the bytes per second that the link to it carries; 0 for no limit.
	Uplink() (bandwidth int64, toNode bool)
	// Occupy uses the link as if size bytes were sent, and returns how long they take.
	Occupy(size int64) time.Duration
}

func belowTLS(conn net.Conn) net.Conn {
	if layer, ok := conn.(interface{ NetConn() net.Conn }); ok {
		return belowTLS(layer.NetConn())
	}
	return conn
}

// uplinks returns the links of those replicas that understand the lines, and the lowest of their bandwidths and rate.
func uplinks(replicas []*replicaLink, rate int64) (links []standInLink, slowest int64) {
	for _, l := range replicas {
		link, ok := belowTLS(l.conn).(standInLink)
		if !ok {
			continue
		}
		if bandwidth, toNode := link.Uplink(); toNode {
			if links = append(links, link); bandwidth > 0 {
				rate = min(rate, bandwidth)
			}
		}
	}
	return links, rate
}

// sendStandIn sends the data that the snapshot stands for to w, which writes to the given replicas. It sends nothing if one of them is not
// a node of the lab.
func (s *outgoingSync) sendStandIn(w io.Writer, replicas func() []*replicaLink) error {
	maxRate, total := int64(storage.SendRate), s.standInSize
	if s.diskless {
		maxRate, total = storage.SaveRate, 0
	}
	var padding []byte
	for sent := int64(0); sent < s.standInSize; {
		to := replicas()
		links, rate := uplinks(to, maxRate)
		if len(links) < len(to) {
			return nil
		}
		step := min(s.standInSize-sent, int64(float64(rate)*storage.StandInStep.Seconds()))
		sent += step
		if padding == nil {
			padding = append(bytes.Repeat([]byte{' '}, standInLineSize-1), '\n')
		}
		head := fmt.Sprintf("#%d %d", sent, total)
		line := padding[standInLineSize-min(max(step, int64(len(head)+1)), standInLineSize):]
		wait := storage.TimeAtRate(step, maxRate)
		for _, link := range links {
			wait = max(wait, link.Occupy(max(0, step-int64(len(line)))))
		}
		s.rep.Host.Wait(wait, nil)
		if _, err := io.WriteString(w, head); err != nil {
			return err
		}
		if _, err := w.Write(line[len(head):]); err != nil {
			return err
		}
		counted := int64(0)
		if s.diskless {
			counted = int64(len(line)) // by w
		}
		if !s.rep.Enter() {
			return persist.ErrAborted
		}
		for _, l := range to {
			l.lastAckAt = s.rep.NowMs
			s.rep.Stats.OutputReplBytes += step - counted
		}
		s.rep.Leave()
	}
	return nil
}

// receiveStandIn skips the data that the master stands for, and the empty lines of a master that is still saving. It returns the next
// line, and how many bytes the skipped lines stood for.
func (l *masterLink) receiveStandIn() (head string, read int64, err error) {
	for {
		line, err := l.r.ReadString('\n')
		if err != nil && read > 0 {
			return "", 0, l.interruptedSyncError(err)
		} else if err != nil {
			return "", 0, l.rep.replErrorf("I/O error reading bulk count from MASTER: %s", config.Reason(syserr.Plain(err)))
		}
		if err := l.step(repl.Heard{}); err != nil {
			return "", 0, err
		}
		if line = strings.TrimRight(line, "\r\n"); line == "" {
			continue
		}
		var sent, total int64
		if _, err := fmt.Sscanf(line, "#%d %d", &sent, &total); err != nil || !l.rep.Config.StandIn {
			return line, read, nil
		}
		if read == 0 {
			l.logReceiving(total == 0, total)
		}
		if err := l.reportProgress(int(sent-read), sent, total); err != nil {
			return "", 0, err
		}
		read = sent
	}
}
