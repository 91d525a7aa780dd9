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
// # Adding or changing a built-in lesson
//
// Put NAME.en.md and NAME.zh.md in the chapter's folder, with _ for each - in NAME. List the lesson in that folder's
// lessons.go. The lesson's actions and checks are either lab blocks in the English file, or Go code: see [kit].
//
//   - Try to fit each step, with its commands or question, in 12 lines of 76 columns. End with what the learner
//     should do.
//   - Say what the step will do, because the learner predicts its result before it runs. Don't describe what the
//     lesson's Begin function sets up.
//   - Check the outcome of each change with a go-redis call. TestLessons verifies that at least one check fails until
//     the step is solved.
//   - A step's checks must all hold at the same time. If a check looks for a temporary state, mark it with Once.
//   - Vary the right choice's position and length. A test fails if one position, or the longest or shortest choice, is
//     right in over 60 % of a chapter.
//   - Don't rename lessons, steps or choices, because saved progress refers to them.
//
// documents/tasks.go has the rules for tasks.
//
// # Rarer cases in writing a lesson
//
// When you merge lessons, list the old steps in the field Was, so that saved progress still counts.
//
// If the text warns of a mistake that makes the step unsolvable, detect that mistake with a check's Lost function. List it in Pitfalls with
// Fatal: true, so that TestPitfalls tries it.
//
// A lesson in Go names the versions that it supports with Since and Before. For a minor difference between versions, use expect.ByVersion
// and describe both behaviours. In "check logged", the word master also matches Valkey's word primary.
//
// In a Markdown lesson, full-width characters work in markup, keywords and node names. Keys and values keep them as written. If a no-break
// or full-width space follows a command's name, such spaces separate all its arguments.
//
// Some mistakes fail redislab lint although the lesson still loads: such spaces elsewhere, curly quotes around several words, and unknown
// placeholders, commands or settings. An unknown command is allowed if the step checks for ERR or EXECABORT.
package exercises
