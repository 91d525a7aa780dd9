// Package clusterwork has the chapters on a cluster at work: masters that die and are replaced, slots that move while clients
// keep writing, split networks, and the data that is lost.
//
//	for _, ex := range clusterwork.Lessons() { … }
//
// The cluster uses Redis's default node timeout of 15 s. Where time is real, it is shorter. Steps and prose read it from the
// run: {val:node-timeout}.
package clusterwork

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var prose embed.FS

// Tour returns the story on six nodes. It opens the chapter on setting up a cluster, but is built from this package's parts.
func Tour() []kit.Exercise { return kit.Bind(prose, tour()) }

// Lessons lists the lessons of the chapter "A cluster at work" in order.
func Lessons() []kit.Exercise {
	return kit.Bind(prose,
		failover(),
		whichReplica(),
		asSentinel(),
		noMajority(),
		manualFailover(),
		reshard(),
		halfMoved(),
		grow(),
		shrink(),
		partition(),
		coverage(),
		oldData(),
		migrationBarrier(),
		limits(),
	)
}

// Failures lists the lessons of the chapter "When a cluster fails" in order. They show which failures a cluster survives, and
// what to do before and after one.
func Failures() []kit.Exercise {
	return kit.Bind(prose,
		twoMasters(),
		racks(),
		cascade(),
		silence(),
		staleMap(),
		forced(),
		rolling(),
	)
}

// Living lists the lessons of the chapter "Living with a cluster" in order. They are about uneven load and about replacing
// nodes.
func Living() []kit.Exercise {
	return kit.Bind(prose,
		skew(),
		hotSlot(),
		bigKey(),
		oddSetting(),
		localCache(),
		replace(),
	)
}
