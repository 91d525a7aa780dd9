// Command bench compares the node with a real redis-server on the same machine, in one interleaved run:
//
//	go run ./node/cmd/bench                     # everything, about ten minutes
//	go run ./node/cmd/bench --quick             # smaller loads, fewer rounds
//	go run ./node/cmd/bench --only throughput   # one item; --help lists them
//	go run ./node/cmd/bench --strict            # exit status 1 when a limit is missed
//
// For throughput, one node and two redis-servers take turns. Each ours/Redis ratio can then be compared with the Redis/Redis ratio from the same
// rounds, which shows how noisy the machine is. Throughput needs a quiet machine; CPU time per command, system call counts and memory use are much
// less sensitive.
package main
