// Package lives is a soak test: it checks that a node keeps its data under random commands and events. It contains only tests.
//
// One run, called a life, is generated from a seed. A master receives ordinary commands of all types. Meanwhile it saves, rewrites its log, gains and loses
// replicas, gets new settings, and is killed and started again from its own files. A twin, which is a redis-server if there is one, gets
// the same commands, but nothing else happens to it. Now and then the master, its replicas, its files and the twin are compared: they
// must have the same digest (DEBUG DIGEST).
//
//	REDISLAB_TESTS=all go test ./lab/internal/tests/lives -run 'TestLives$' -lives.seed 100 -lives.for 1h
//
// When a life fails, the test looks for a short script that fails in the same way:
//
//	!born appendonly yes
//	sadd s {0..999,m:#}
//	!save
//	sadd s {1000..3000,m:#}
//
// Use -lives.script FILE to run such a script again. TestSimulatedLives and TestClusterLives run in simulated time, where waiting costs
// nothing. Their twin is one of our own nodes.
//
// # Versions
//
// The seed picks the version of the master, and so which commands it gets: 7.0, 7.4, valkey-8.0, valkey-9.1 or all. The twin runs the same version. Replicas of
// the other kind and the readers of files are the "peer" in !born: with the default and no expiring fields, that is Redis 7.0. Real servers
// after 7.0 take part if REDISLAB_TEST_SERVERS lists them. Every second life of a cluster speaks valkey-9.1, and also moves slots
// atomically (!atomic), or starts to and is interrupted (!disturb).
//
// # What can be compared
//
// A twin needs deterministic commands. Random members, time-based IDs, approximate trimming and eviction only occur
// in a third of all lives (wild yes). Those lives have no twin: replicas and files must agree with the master. Keys that are about to
// expire are in a separate database, and digests are taken when these keys are gone. Encodings are compared until the master
// or the twin loads data: as in Redis, a value may come back in a different encoding.
package lives
