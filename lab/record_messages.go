package lab

import (
	"redislab/lab/backend"
	"redislab/lab/internal/nodes/recorder"
	"redislab/lab/message"
	"redislab/lab/say"
)

// RecordMessages makes the lab follow each connection between nodes from its first byte, for [Lab.HearMessages]. It
// does nothing on a backend without [CanRecord].
func RecordMessages() Option {
	return func(l *Lab) {
		if wire, err := l.wiretap(); err == nil && l.recorder == nil {
			l.recorder = recorder.FromStart(wire)
		}
	}
}

// HearMessages passes what the nodes send each other to a listener, from now on and until stop returns. That covers
// replication, Sentinel and the cluster bus. The lab must have started with [RecordMessages].
func (l *Lab) HearMessages(listener message.Listener) (stop func(), err error) {
	if _, err := l.wiretap(); err != nil {
		return nil, err
	}
	if l.recorder == nil {
		return nil, say.Errorf("start the lab with RecordMessages first", "请先用 RecordMessages 启动实验环境")
	}
	return l.recorder.Listen(listener), nil
}

func (l *Lab) wiretap() (backend.Wiretap, error) {
	wire, ok := l.backend.Faults().(backend.Wiretap)
	if !ok || !l.backend.Capabilities().Record {
		return nil, backend.Lacks(l.backend, CanRecord)
	}
	return wire, nil
}
