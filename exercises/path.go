package exercises

import (
	"slices"

	"redislab/exercises/clusterwork"
	"redislab/exercises/kit"
)

// PathID is the ID of the first path, which is shown and named like a chapter.
const PathID = "first-path"

// TourID is the ID of the story on six nodes, which is the cluster's part of the path.
const TourID = clusterwork.TourID

// Path returns the first path: a sequence for people who know Redis, but not what happens when it fails. Each lesson has a surprise, and the
// last two are challenges. The lessons belong to their chapters too.
func Path() kit.Chapter {
	path := kit.Chapter{ID: PathID, Title: kit.T("First path: eleven lessons, about an hour", "入门路线：十一课，约一小时")}
	all := All()
	for _, id := range []string{
		"replication/first-write",
		"replication/backup",
		"operations/empty-master",
		"sentinel/failover",
		"sentinel/old-master",
		"sentinel/majority",
		TourID,
		"clusterwork/no-majority",
		"sentinel/lost-writes",
		"trouble/no-quorum",
		"trouble/lose-a-write",
	} {
		ex := all[slices.IndexFunc(all, func(ex kit.Exercise) bool { return ex.ID == id })]
		ex.After = nil // what the path needs stands on it
		path.Lessons = append(path.Lessons, ex)
	}
	return path
}

// PathFirst puts the first path before the chapters, which keep their other lessons.
func PathFirst(chapters []kit.Chapter) []kit.Chapter {
	path := Path()
	out := []kit.Chapter{path}
	for _, ch := range chapters {
		ch.Lessons = slices.DeleteFunc(slices.Clone(ch.Lessons), func(ex kit.Exercise) bool {
			return slices.ContainsFunc(path.Lessons, func(on kit.Exercise) bool { return on.ID == ex.ID })
		})
		out = append(out, ch)
	}
	return out
}
