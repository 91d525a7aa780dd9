package exercises

import (
	"slices"
	"sync"

	"redislab/exercises/cluster"
	"redislab/exercises/course"
	"redislab/exercises/documents"
	"redislab/exercises/kit"
)

// PathID is the ID of the course "First path". No menu offers it, but commands and class plans can name it.
const PathID = "first-path"

// BuildPathID is the ID of the course "Build it yourself". No menu offers it either.
const BuildPathID = "build-it-yourself"

// TourID is the ID of the tour of six nodes.
const TourID = cluster.TourID

// ChallengesID is the ID of the course with all challenges.
const ChallengesID = "challenges"

// Courses returns the courses that take lessons from several chapters, and the tour. The lessons belong to their
// chapters too. All callers share the result, and must not change it.
func Courses() []course.Course { return builtCourses() }

var builtCourses = sync.OnceValue(func() []course.Course {
	all := Summaries()
	challenges := slices.DeleteFunc(slices.Clone(all), func(ex course.Lesson) bool { return !ex.Challenge })
	return []course.Course{
		{
			ID: ChallengesID, Title: kit.T("Challenges", "挑战"),
			SkipsFinished: true, End: course.RecapAndOffers, Sections: course.Of(challenges...).Sections,
		},
		{
			ID: PathID, Title: kit.T("First path", "入门路线"),
			SkipsFinished: true, End: course.Recap,
			Sections: wholeLessons(all,
				"single/first-node",
				"replication/first-write", "replication/backup", "operations/empty-master",
				"sentinel/client", "sentinel/old-master", "sentinel/two-thresholds", "sentinel/wait",
				TourID,
				"trouble/no-quorum", "trouble/lose-a-write"),
		},
		{
			ID: BuildPathID, Title: kit.T("Build it yourself", "亲手搭建"),
			IsHandsOn: true, SkipsFinished: true,
			Sections: wholeLessons(all,
				"replication/start-all", "replication/read-only",
				"sentinel/first-look", "sentinel/failover",
				"cluster/settings", "cluster/create", "cluster/redirects",
				"clusterwork/grow", "clusterwork/shrink"),
		},
		{ID: TourID, IsScene: true, End: course.RecapAndOffers, Sections: wholeLessons(all, TourID)},
	}
})

func wholeLessons(all []course.Lesson, ids ...string) []course.Section {
	var lessons []course.Lesson
	for _, id := range ids {
		ex := all[course.IndexOfLesson(all, id)]
		ex.After = nil // what the path needs stands on it
		lessons = append(lessons, ex)
	}
	return course.Of(lessons...).Sections
}

// Path returns the first path: a sequence for people who know Redis, but not what happens when it fails. It goes
// through the four topologies in order, ends with challenges, and asks none of the demonstration's questions again.
func Path() kit.Chapter { return asChapter(PathID) }

// BuildPath returns the path on which the learner configures and starts the nodes, in the order of the first two source
// documents.
func BuildPath() kit.Chapter { return asChapter(BuildPathID) }

// asChapter returns a copy of a course's lessons, which the caller may change.
func asChapter(id string) kit.Chapter {
	c, _ := course.Find(Courses(), id)
	return kit.Chapter{ID: id, Title: c.Title, Lessons: Pick(All(), c.Lessons())}
}

// DocumentPorts returns the port that the source documents give to the first node of a hands-on lesson, followed
// by any second choice. Sentinels listen 10000 above that port. It returns nil for other lessons.
func DocumentPorts(lessonID string) []int {
	switch lessonID {
	case "replication/start-all", "replication/read-only", documents.ReplicasID:
		return []int{8001}
	case "sentinel/first-look", "sentinel/failover", documents.SentinelsID:
		return []int{9001}
	case "cluster/settings", "cluster/create", documents.ClusterID:
		return []int{7001}
	case documents.SingleID, documents.ResizeID, documents.PSyncID:
		return []int{6379, 7001}
	case "cluster/redirects", "clusterwork/grow", "clusterwork/shrink": // these follow the second document, whose port is often taken
		return []int{6379, 7001}
	}
	return nil
}
