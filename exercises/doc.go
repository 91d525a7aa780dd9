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
// .github/ARCHITECTURE.md#exercises lists the packages.
// The rules for writing a lesson are in exercises/REFERENCE.md#add-or-change-a-built-in-lesson.
//
// The manual doesn't show this package's names, so it promises nothing.
package exercises
