// Package exercises is the curriculum: it lists every lesson in the recommended order.
//
//	for _, ex := range exercises.All() {
//		fmt.Println(ex.ID, ex.Title.In(kit.En), ex.Items)
//	}
//
// # Life of a lesson
//
// A chapter's package describes a lesson as a topology and steps, with its text in Markdown files beside the code. A [kit.Runner] starts
// the topology on any backend. For each step, the learner or the runner acts, and the step's checks then ask the nodes through go-redis.
// The terminal program, redislab run and go test all use that runner. path.go lists the courses.
//
// # Sub-packages
//
// What lessons are made of:
//
//	kit                  lessons, steps, checks and their runner
//	kit/expect           the checks that most lessons need
//	kit/wire             the Redis protocol by hand
//	course               a sequence of lessons, and what follows each one
//	walkthrough          the steps in the order of the source documents
//	own                  lessons that are written in Markdown alone
//	play                 playgrounds and the demo
//	practice             the exercises in which the learner writes a client
//	practice/shop        their solutions and tests
//	suite                runs lessons under go test, on any backend
//	internal/replkit     helpers for the chapters on replication
//	internal/clusterkit  helpers for the chapters on the cluster
//	internal/sentinelkit helpers for challenges and diagnoses about sentinels
//	internal/program     command lines of Redis's own programs
//	internal/lessontest  takes a chapter's lessons in its tests
//
// The chapters, in order:
//
//	single               a single node
//	replication          a master and its replicas
//	operations           replication in operation
//	sentinel             Sentinel
//	cluster              setting up a cluster, and the tour
//	distribution         where a key lives
//	clusterwork          failovers and resharding in a cluster
//	failures             which failures a cluster survives
//	bus                  the cluster bus
//	living               uneven load, and replacing nodes
//	documents            the hands-on parts of the walkthroughs
//	versions             what has changed since Redis 7.0
//	trouble              challenges
//	incidents            challenges from public reports
//
// The rules for writing a lesson are in exercises/REFERENCE.md#add-or-change-a-built-in-lesson.
//
// The manual doesn't show this package's names, so it promises nothing.
package exercises
