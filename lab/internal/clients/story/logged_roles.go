package story

import (
	"slices"
	"strings"

	"redislab/lab/view"
	"redislab/node/redis/event"
)

// withLoggedRoles turns the log lines in which real servers change their role into the events that our nodes report.
func withLoggedRoles(events []view.Event) []view.Event {
	reportsRoles := map[string]bool{}
	for _, e := range events {
		if e.Kind == event.Role && e.Fields["role"] != "" {
			reportsRoles[e.Node] = true
		}
	}
	events = slices.Clone(events)
	for i, e := range events {
		fields := loggedRole(e)
		if fields != nil && !reportsRoles[e.Node] {
			events[i].Kind, events[i].Fields = event.Role, fields
		}
	}
	return events
}

// loggedRole returns the fields of an [event.Role] that says the same as e, or nil if e changes no role. A member of a
// cluster logs only the reason for its new role.
func loggedRole(e view.Event) map[string]string {
	isTakeover := e.Kind == event.ClusterManual && e.Fields["state"] == "takeover"
	switch {
	case e.Kind == event.ClusterWon, isTakeover:
		return map[string]string{"role": "master"}
	case e.Kind == event.ClusterFollow:
		return map[string]string{"role": "replica", "master": e.Fields["node"]}
	case e.Kind != event.Role:
		return nil
	}
	_, rest, isReplica := strings.Cut(e.Text, "REPLICAOF ")
	if !isReplica {
		return map[string]string{"role": "master"}
	}
	master, _, _ := strings.Cut(rest, " ")
	return map[string]string{"role": "replica", "master": master}
}
