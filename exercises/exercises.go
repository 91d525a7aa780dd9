package exercises

import (
	"slices"
	"sync"

	"redislab/exercises/bus"
	"redislab/exercises/cluster"
	"redislab/exercises/clusterwork"
	"redislab/exercises/distribution"
	"redislab/exercises/documents"
	"redislab/exercises/failures"
	"redislab/exercises/incidents"
	"redislab/exercises/kit"
	"redislab/exercises/living"
	"redislab/exercises/operations"
	"redislab/exercises/replication"
	"redislab/exercises/sentinel"
	"redislab/exercises/single"
	"redislab/exercises/trouble"
	"redislab/exercises/versions"
)

// Chapters lists the chapters in order.
// The caller may change the result.
func Chapters() []kit.Chapter {
	chapters := slices.Clone(builtChapters())
	for i := range chapters {
		chapters[i].Lessons = cloneEach(chapters[i].Lessons, cloneLesson)
	}
	return chapters
}

// builtChapters is never changed. Building it parses all Markdown files, which takes a tenth of a second.
var builtChapters = sync.OnceValue(buildChapters)

func buildChapters() []kit.Chapter {
	return []kit.Chapter{
		{ID: "single", Title: kit.T("A single node", "单节点"), Lessons: single.Lessons()},
		{ID: "replication", Title: kit.T("Master and replicas", "主从复制"), Lessons: replication.Lessons()},
		{ID: "operations", Title: kit.T("Replication in operation", "复制的运维"), Lessons: operations.Lessons()},
		{ID: "sentinel", Title: kit.T("Sentinel", "哨兵"), Lessons: sentinel.Lessons()},
		{ID: "cluster", Title: kit.T("Cluster set-up", "搭建集群"), Lessons: cluster.Lessons()},
		{ID: "distribution", Title: kit.T("Where does a key live?", "键放在哪里？"), Lessons: distribution.Lessons()},
		{ID: "clusterwork", Title: kit.T("A cluster at work", "运行中的集群"), Lessons: clusterwork.Lessons()},
		{ID: "failures", Title: kit.T("When a cluster fails", "集群出故障时"), Lessons: failures.Lessons()},
		{ID: "bus", Title: kit.T("Inside the bus", "总线内部"), Lessons: bus.Lessons()},
		{ID: "living", Title: kit.T("Living with a cluster", "集群的日常"), Lessons: living.Lessons()},
		{ID: documents.ChapterID, Title: kit.T("The five documents", "五份讲义"), Lessons: documents.Lessons()},
		{ID: "versions", Title: kit.T("Since Redis 7.0", "Redis 7.0 之后"), Lessons: versions.Lessons()},
		{ID: "trouble", Title: kit.T("What is broken here?", "哪里坏了？"), Lessons: trouble.Lessons()},
		{ID: "incidents", Title: kit.T("Real incidents", "真实事故"), Lessons: incidents.Lessons()},
	}
}

// All lists every lesson in order. A lesson comes after those that it builds on.
func All() []kit.Exercise { return LessonsOf(Chapters()...) }

// LessonsOf returns the lessons of some chapters, in order.
func LessonsOf(chapters ...kit.Chapter) (lessons []kit.Exercise) {
	for _, ch := range chapters {
		lessons = append(lessons, ch.Lessons...)
	}
	return lessons
}
