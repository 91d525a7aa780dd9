package cluster

import "redislab/node/redis/bus"

// busStats are the figures of CLUSTER INFO.
type busStats struct {
	sent, received [bus.PublishShard + 1]int64
	linksOverLimit int64 // connections closed because too much data was waiting on them

	bytesSent, bytesReceived busBytes
}

// busBytes counts the bytes of packets in one direction.
type busBytes struct{ all, pubsub, module int64 }

func (b *busBytes) add(p *bus.Packet) {
	size := int64(p.Len())
	b.all += size
	switch p.Type {
	case bus.Publish, bus.PublishShard:
		b.pubsub += size
	case bus.Module:
		b.module += size
	}
}

func (s *busStats) writeBytes(line func(string, any)) {
	line("cluster_stats_bytes_sent", s.bytesSent.all)
	line("cluster_stats_bytes_received", s.bytesReceived.all)
	line("cluster_stats_pubsub_bytes_sent", s.bytesSent.pubsub)
	line("cluster_stats_pubsub_bytes_received", s.bytesReceived.pubsub)
	line("cluster_stats_module_bytes_sent", s.bytesSent.module)
	line("cluster_stats_module_bytes_received", s.bytesReceived.module)
}

// ResetStats is for CONFIG RESETSTAT.
func (m *Machine) ResetStats() {
	m.ResetUsage()
	if m.version.Behaves(valkey9RepliesSince) {
		m.links.stats = busStats{}
	}
}
