package message_test

import (
	"fmt"
	"testing"
	"time"

	"redislab/lab/message"
)

func send(log *message.Log, h message.Header, text string) {
	h.Size = len(text)
	if log.Wants(h) {
		log.Hear(message.Message{Header: h, Text: text})
	}
}

func TestABroadcastIsOneLineUnlessThatChangesTheOrder(t *testing.T) {
	var log message.Log
	for _, m := range [][3]string{
		{"node-1", "node-4", "FAIL"}, {"node-3", "node-1", "PING"}, {"node-1", "node-2", "FAIL"},
		{"node-1", "other", "FAIL"}, {"node-1", "node-3", "FAIL"},
	} {
		send(&log, message.Header{From: m[0], To: m[1]}, m[2])
	}
	const want = "[node-1 → node-2,4,other  FAIL node-3 → node-1  PING node-1 → node-3  FAIL]"
	if got := fmt.Sprint(log.Take().Lines); got != want {
		t.Errorf("lines = %s, want %s", got, want)
	}
}

func TestHeartbeatsAndLoadsAreCounted(t *testing.T) {
	var log message.Log
	write := message.Header{From: "a", To: "b", Kind: message.Write, IsReply: true}
	for range 1000 {
		write.At = write.At.Add(100 * time.Millisecond)
		send(&log, write, "INCR n")
		send(&log, message.Header{Kind: message.Ping, IsRepeat: true}, "PING")
	}
	send(&log, write, "SET by hand")
	got := log.Take()
	if len(got.Lines) != 3 || got.Lines[2].String() != "b ← a  SET by hand" {
		t.Errorf("lines = %v, want two of the load, and the one by hand", got.Lines)
	}
	if got.Heartbeats != 1000 || got.Unlisted != 998 {
		t.Errorf("counted %d heartbeats and %d others, want 1000 and 998", got.Heartbeats, got.Unlisted)
	}
}

func TestABatchIsBounded(t *testing.T) {
	var log message.Log
	for range 1000 {
		send(&log, message.Header{From: "a", To: "b", Kind: message.Handshake}, "PING")
	}
	if got := log.Take(); len(got.Lines) != 200 || got.Unlisted != 800 {
		t.Errorf("%d lines and %d unlisted, want 200 and 800", len(got.Lines), got.Unlisted)
	}
}
