// Package sentinel is the chapter on Redis Sentinel. It shows how sentinels detect that a master is down, agree on it,
// elect a leader and promote a replica. It also shows what clients notice, and when no failover happens.
//
//	for _, ex := range sentinel.Lessons() { … }
//
// Topologies use Redis's default timeouts, 30 s and 180 s, which are shortened in real time. Steps and prose read
// them from the run ({val:down-after}, {val:failover-timeout}).
//
// The manual doesn't show this package's names, so it promises nothing.
package sentinel

import (
	"embed"

	"redislab/exercises/kit"
)

//go:embed *.md
var lessonMarkdown embed.FS

const chapterID = "sentinel"

// Lessons lists the chapter's lessons in order.
func Lessons() []kit.Exercise {
	return kit.BindTogether(lessonMarkdown,
		firstLookLesson(),
		sentinelModeLesson(),
		discoveryLesson(),
		sentinelLinksLesson(),
		wrongAddressLesson(),
		validRepliesLesson(),
		sDownLesson(),
		failoverLesson(),
		oldMasterLesson(),
		failoverClientLesson(),
		sentinelRolesLesson(),
		oDownLesson(),
		votesLesson(),
		replicaSelectionLesson(),
		parallelSyncsLesson(),
		blockedPromotionLesson(),
		oneSentinelLesson(),
		majorityLesson(),
		quorumVersusMajorityLesson(),
		knownSentinelsLesson(),
		oddCountsLesson(),
		manyMastersLesson(),
		allSentinelsDeadLesson(),
		detectionLesson(),
		noScalingLesson(),
		divergenceLesson(),
		newAddressLesson(),
		lostWritesLesson(),
		boundedLossLesson(),
		waitIsNoPromiseLesson(),
		functionsLesson(),
		twoLockHoldersLesson(),
		duplicateJobLesson(),
	)
}
