// Package headless is redislab without a terminal. It lists the curriculum, runs and grades lessons, and starts a
// topology for other programs. All its output goes to a writer. The caller supplies the backend.
//
//	sum := headless.Run(ctx, headless.Options{Lessons: lessons, Mode: kit.Do, OpenBackend: open, Lang: kit.En})
//	headless.PrintSummary(os.Stdout, sum, kit.En)
package headless
