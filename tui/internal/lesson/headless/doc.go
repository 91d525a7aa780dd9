// Package headless is redislab without a terminal: the logic, reports and JSON of `run`, `list`, `grade` and `up`, and
// the reports of `explore` and `drill`, whose results it grades. All its output goes to a writer. The caller supplies
// the backend.
//
//	sum := headless.Run(ctx, headless.Options{Lessons: lessons, Mode: kit.Do, OpenBackend: open, Lang: kit.En})
//	headless.PrintSummary(os.Stdout, sum, kit.En)
package headless
