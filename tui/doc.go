// Command tui is the program redislab, for `go run ./tui`. The same program is in tui/redislab.
// This package is only wiring; the tests of package cli cover it.
//
// # Life of a key press
//
// Package cli reads the flags, chooses a backend and starts package app, which owns the pages. The lesson's page turns a key into an
// action, and asks its session to carry that out on a lab. The page gets views and events back, and package topo draws them.
// Only package cli names backends.
//
// # Sub-packages
//
// The program:
//
//	redislab             the main package that go install names correctly
//	cli                  commands and flags
//	headless             list, run, grade and up, without a terminal
//	explain              the reports of explain and whatif, as text or HTML
//	manual               the generator of man pages and shell completions
//	ports                the flag --ports
//	container            what differs inside the Docker image
//	quiet                keeps Bubble Tea from querying the terminal at the start
//	internal/terminput   hands a terminal's input to Bubble Tea in whole keys and characters
//	internal/programs    redislab programs
//	internal/jsonout     writes JSON without raw control characters
//	internal/controltest data with control bytes, for tests
//	internal/checksums   shows whether a class report was edited
//
// Pages:
//
//	app                  the root model, which owns the stack of pages
//	page                 the interface Page, and what all pages share: size, theme, language and keys
//	page/welcome         the start screen
//	page/curriculum      the list of lessons
//	page/lesson          a lesson or playground
//	page/handout         the documents' sections, and their claims with our verdicts
//	page/recap           the summary at the end of a course
//	page/follow          redislab watch
//	page/coding          redislab practice
//
// Behind the pages:
//
//	session              connects the lesson's page to a running lab
//	console              the built-in redis-cli
//	state                a learner's progress and records
//	i18n                 the program's texts, in English and Chinese
//	widget               frames, menus, Markdown and word wrap; it knows nothing of Redis
//	internal/containers  the containers that redislab watch --docker draws
//	internal/diagnosis   why a lab's nodes don't work, by the rules of redislab explain
//	internal/judging     when a finding is shown, and when it goes
//	internal/watch       the source of views for redislab watch
//	internal/kept        stores the nodes of the hands-on lessons
//	internal/workspace   the learner's own Go module, for redislab practice
//	internal/step        decides how a learner gets through a lesson's steps
//	internal/transcript  what a lesson has said, and what the learner has typed
//	internal/savedtest   turns a learner's actions into a Go test
//
// Pictures and panes:
//
//	topo                 the diagram of the nodes
//	lanes                the stages of a failover
//	flow                 the replication stream and its backlog
//	slots                the slot map
//	beliefs              what cluster nodes believe about each other
//	internal/graph       a client's writes over time
//	internal/inspect     one node's log, configuration, INFO and files
//	internal/assertions  the go-redis calls of a check
//
// A class:
//
//	serve                logins over SSH
//	plan                 the lessons of a class
//	roster               what each student is doing, and who is stuck
//	teacher              the teacher's screen
//	web                  the same overview as a web page
//	report               the results
//
// Test tools:
//
//	golden               compares screens with files, and draws them as SVG
//	page/lesson/fake     a lesson's session without nodes
//	roster/rostertest    a class without labs
package main
