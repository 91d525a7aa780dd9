// Command redislab is a lab for Redis. It teaches lessons on live nodes in the terminal, and can also run the same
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
// tui/REFERENCE.md and tui/CLASS.md explain the ordinary use. The sections below cover the rarer cases.
//
// # Lessons
//
// If you edit a node's configuration, keep its port. The diagram doesn't follow an edited requirepass or cluster-enabled. The key o shows
// the last 500 lines of a log.
//
// The lab's clock slows down while the diagram replays an election. Processes and containers keep their speed, so with those backends the
// diagram lags by a few seconds. A lesson slows only the first election of each step.
//
// The hands-on lessons use the ports of their documents. If one of them is taken, they move to 8101 or above.
// The first path's summary is saved in the current folder, or in the state folder if that fails.
//
// On Windows, the lessons cluster/nodes-file and cluster/own-log need Developer Mode, because they use symbolic links.
// The lesson versions/upgrade runs only on the lab's own nodes, and versions/two-connections only on a real Redis 8.
//
// # Progress and checkpoints
//
// If the state folder can't be written, the lab still opens, and says that nothing will be saved. To get an error
// instead, name the folder with --state-dir.
//
// If saving fails without a terminal, the exit status is 1. If a checkpoint doesn't start, for example because its port
// is in use, enter tries again, and /r offers the others.
//
// A lab's checkpoints may take 256 MB in the state folder's labs. Beyond that, the large ones go first, and among
// those the oldest. The newest, the furthest and the two ends of an undo always stay. A file of over 640 MB is refused
// unread.
//
// # The prompt
//
// The command exit ends redis-cli. A command that you cancel is left out of saved scenarios.
//
// Placeholders such as {port:node-1} work anywhere in a line. A pasted prompt such as 127.0.0.1:8002> selects that node. Paths start at the
// lab's folder, or else at the current node's. redis-7001.conf means the file of the node on port 7001. Options after "redis-server FILE"
// last for that start only. "kill PID" needs a process ID that only one node has.
//
// The prompt accepts this shell syntax, and refuses all other:
//
//	$ ./redis-cli ping  # comment           a prompt sign, a folder before the program, and a comment
//	COMMAND &                               a final ampersand
//	COMMAND | grep [-ivE] PATTERN           a filter; -A N, -B N and -C N add the lines after, before or around a match
//	COMMAND | head [-n N]                   the first lines; tail gives the last ones
//	echo yes | COMMAND                      answers to a program's questions; printf works too
//	echo LINE > node-1/redis.conf           replaces a configuration; >> adds to it
//	700{1..6}                               a range; those of one line yield at most 16,384 words
//	for port in {7001..7006};do ...;done    a loop
//
// # The playground
//
// The faults menu offers only what the topology and the backend support. An outage lasts from the first failed write to the next
// acknowledged one, and is measured for each shard. /a shows the client's go-redis calls.
//
// A saved test leaves out your pauses. It overlaps actions as you did, and keeps the order of states and the winners of elections. It says
// what it can't repeat. It logs arrays and replies that depend on time, instead of asserting them. Its folder has a copy of the lab from
// your clone, so you can move it.
//
// # Commands without a terminal
//
// up uses fixed ports, unless you give it a command, --fixture or --listen. With --dir, it replaces only configurations and certificates
// that a lab wrote.
//
// --timeout counts real time, even on the backend sim. After a signal or timeout, a command cleans up within two seconds. It can take longer
// if it waits for your program, removes containers or saves data.
//
// --junit, --html and --out overwrite only an earlier result. If the file has any other content, the command exits
// with status 2. A result that may have been edited is first copied to NAME.redislab-1.bak, or the next free number,
// but an edited scenario or class report is refused. These flags write each file whole or not at all, and append to
// pipes and devices. They refuse to replace an input, an empty .log, .conf or .aof file, or a result with notes after
// its end.
// Outdated results are removed first, so a failed run leaves no old verdict.
//
// A result has its checksum in a comment or JSON field named redislab_checksum. report keeps its checksums in the
// state folder, and in .redislab-checksums beside the report. It refuses to change a file that matches none of them.
//
// A result without a checksum counts as edited. To avoid the copies, delete the result before each run.
//
// Errors, events and results show (hidden) for a password in a URL, setting, flag, Redis command or echo line. A password of four or more
// characters is also hidden wherever else it appears. Passwords remain visible in saved scenarios, Redis's replies, the output of
// up --fixture, and the live output of your own command.
//
// # Size limits
//
// A scenario, class record or progress file can be up to 16 MB. A lesson, class plan, SSH key file or password file can be up to 1 MB.
// A folder of lessons can hold 1,000 files and 16 MB.
//
// # Watch
//
// Don't run strip on the programs that "redislab programs" writes, because the version is stored at the end of each file.
//
// If a node listens on all addresses, the diagram labels it 127.0.0.1. Findings use the address that the other nodes dial.
//
// watch measures a failover's duration only to about a second. In a group of 60 nodes, a finding can take a minute to appear.
//
// # On macOS
//
// We test the code for macOS on Linux, with one loopback address and a Mac's limit on socket paths. redislab programs
// appends a line to each copy of the server. That line is outside the signed bytes, so the copies should run, but
// codesign can't sign them again.
//
// # In a container
//
// up --json marks addresses that work only inside the container with the field container.
//
// To keep your progress in a folder of your own, create it and add -v "$PWD/progress:/data" --user "$(id -u):$(id -g)" to docker run.
// --read-only works too. With both options, the nodes' files go to /dev/shm, which holds 64 MB unless you add --shm-size.
//
// # A class
//
// A student is also marked as stuck if their lab didn't start. The same happens after 20 s with a broken lab, a stopped clock, a window
// under 80×24 or no connection.
//
// If several SSH keys have the same name in their comments, later students are asked who they are. The answers are kept in key_owners.json
// in the state folder. To correct an answer, change that key's comment.
//
// In a report, X stands for a value that changes between runs. CSV files write 0023 as ="0023", so that spreadsheets keep the zeros.
// A ratio is "3 of 5", or "3（共 5）" in Chinese, because spreadsheets take 3/5 for a date.
//
// Each node counts as at least 3 MB of --total-memory, which defaults to 4 GB outside Linux. The last quarter of the total is kept for new
// labs. One command can exceed the limits, and a replica accepts all its master's data. The limits don't cover screens or running scripts.
//
// The limits do cover what Lua retains between calls, though 1 MB is always allowed. A call that retains too much gets OOM but keeps its
// writes, and the node then flushes its scripts or reloads its libraries.
//
// Each SSH key admits one student. To admit only one password login per IP address, add --places 1, unless students share an address.
// A student can paste at most 256 kB.
//
// A report can grade the predictions for a step only after some student has passed that step.
//
// # A full disk
//
// If the disk is still full when the program ends, in a class or not, it exits with status 1 and names a folder unsaved-redislab-….
// Copy that folder's contents into the state folder. In a container, or if it can't write that folder either, the program prints the
// unsaved files to the terminal.
//
// # Tests
//
// This package is only wiring; the tests of package cli cover it.
package main
