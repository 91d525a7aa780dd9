package cluster

import (
	"maps"
	"math"
	"slices"
	"strings"

	"redislab/node/redis/bus"
)

// membership admits nodes to the cluster and to its shards, and keeps forgotten nodes out.
type membership struct {
	*core
	bannedUntil map[string]int64 // nodes that gossip must not add again, and until when
}

func (ms *membership) ban(id string, seconds uint64) {
	ms.bannedUntil[id] = ms.now/1000 + int64(min(seconds, math.MaxInt64/2))
}

func (ms *membership) expireBans() {
	maps.DeleteFunc(ms.bannedUntil, func(_ string, until int64) bool { return until < ms.now/1000 })
}

func (ms *membership) isBanned(id string) bool {
	ms.expireBans()
	_, banned := ms.bannedUntil[id]
	return banned
}

// listForgotten returns the nodes that gossip must not add again, in an order that does not depend on the map's.
func (ms *membership) listForgotten() (list []bus.Forgotten) {
	if len(ms.bannedUntil) == 0 {
		return nil
	}
	ms.expireBans()
	for _, id := range slices.Sorted(maps.Keys(ms.bannedUntil)) {
		list = append(list, bus.Forgotten{ID: id, Seconds: uint64(ms.bannedUntil[id] - ms.now/1000)})
	}
	return list
}

// startHandshake adds a node with an ID that we make up. The node tells us its real ID when it answers. Nothing happens if a handshake with
// this address is already under way.
func (ms *membership) startHandshake(ip string, port, busPort int) {
	for _, n := range ms.nodes {
		if n.hasFlag(bus.InHandshake) && strings.EqualFold(n.ip, ip) && n.port == port && n.busPort == busPort {
			return
		}
	}
	n := newNode(ms.unusedID(), bus.InHandshake|bus.SendMeet)
	n.createdAt, n.ip, n.port, n.busPort = ms.now, ip, port, busPort
	ms.add(n)
}
