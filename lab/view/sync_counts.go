package view

import (
	"slices"

	"redislab/lab/say"
	"redislab/node/redis/event"
)

// CheckSyncEvents returns an error if a node's events of replication contradict its reply to INFO, from which it needs the sections
// server, stats, replication and commandstats. Only the events since the node's last start count. The two may differ while a sync is under way.
func CheckSyncEvents(id string, events []Event, info map[string]string) error {
	count := map[string]int64{}
	for _, e := range slices.Backward(events) {
		isBeforeReady := count[event.Ready] > 0
		if e.Node == id && isBeforeReady && slices.Contains([]string{event.Ready, EventKilled, EventStopped, EventExited}, e.Kind) {
			break
		}
		if e.Node == id && (!isBeforeReady || e.Kind != event.PSync) { // a replica may begin to sync before it reports that it is ready
			count[e.Kind]++
		}
	}
	if count[event.Ready] == 0 && len(events) > 0 && events[0].Seq > 1 {
		return nil // the node's first events are no longer kept
	}
	full, partial := Number(info, "sync_full", 0), Number(info, "sync_partial_ok", 0)
	least, most := full+partial, full+partial
	if info["valkey_version"] != "" { // it counts a full sync over two connections as a partial one, too
		least = max(full, partial)
	}
	_, wasReset := info["cmdstat_config|resetstat"]
	if _, old := info["cmdstat_config"]; wasReset || old { // Redis 6.2 doesn't name the subcommand
		most = count[event.PSync]
	}
	if asked := count[event.PSync]; asked < least || asked > most {
		return say.Errorf("%s has %d events %s, but INFO counts %d full and %d partial syncs",
			"%s 有 %d 个 %s 事件，而 INFO 统计到 %d 次全量复制和 %d 次部分复制", id, asked, event.PSync, full, partial)
	}
	links, begun := count[event.LinkUp], count[event.FullSync]+count[event.Continue]
	if info["master_link_status"] == "up" {
		links = max(links, 1)
	}
	if begun < links || count[event.LinkUp] < links {
		return say.Errorf("%s has synced with a master, but its events don't add up: %d %s, %d %s, %d %s",
			"%s 已与主节点同步，但事件对不上：%d 个 %s，%d 个 %s，%d 个 %s",
			id, count[event.FullSync], event.FullSync, count[event.Continue], event.Continue, count[event.LinkUp], event.LinkUp)
	}
	return nil
}
