// Command redislab is the terminal program's main package. It teaches lessons on live nodes, and can also run the same
// lessons headless.
//
//	redislab                                   opens the terminal program
//	redislab demo                              shows a failover and lost writes in two minutes
//	redislab play sentinel                     opens a playground
//	redislab list                              shows the lessons
//	redislab run --mode do --backend inproc all
//	redislab report                            shows what a learner or a class did
//	redislab up one-to-many:2                  runs nodes for redis-cli until ctrl-c
//	redislab serve --password-file FILE        lets a class log in by SSH
//
// The manual is tui/REFERENCE.md, with tui/CLASS.md for teachers and tui/WATCH.md for redislab watch.
//
// This package is only wiring; the tests of package cli cover it.
package main
