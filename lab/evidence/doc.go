// Package evidence has the rules and repairs of `explain`, `watch` and the playground, which judge a Redis deployment
// by its logs, its configuration files and its replies.
//
//	var in evidence.Input
//	err := in.AddPaths("logs", "nodes.txt")
//	report, err := in.Explain()
//	for _, f := range report.Findings {
//		fmt.Println(f.Text.En, f.Evidence[0])
//	}
//
// It concludes only from lines that it can quote. It opens only the paths that the caller names, and it never dials or
// starts a process. A Report contains no passwords and no control characters.
//
// The internal packages do the work. This one turns their graph of nodes and findings into a flat report:
//
//	bytes ─▶ reading ─▶ state ─▶ rules ─┬─▶ present: fresh replies alone ─┬─▶ report
//	                                    └─▶ history: what the rest adds ──┘
//
// For a lab that does run, [LabAdviser] turns findings into actions.
//
// Misspelled directives and invalid values are found only if you set [Input.Checker].
//
// The manual is lab/docs/EXPLAIN.md. It has the formats of the input, the kinds of finding and the limits.
//
// The manual doesn't show this package's names, so it promises nothing.
package evidence
