// Package node is a Redis-compatible server. It wires together sub-packages that are largely independent of each other, and implements
// everything that clients, masters and replicas can observe.
//
//	n, err := node.Start(ctx, node.Config{Args: []string{"--port", "0", "--bind", "127.0.0.1"}, AnyPort: true})
//	if err != nil { … }
//	defer n.Kill()
//	fmt.Println(n.Addr())
//
// # Life of a command
//
// Every command takes the same path. Suppose that a client sends SET city Paris to a master:
//
//  1. transport/event_loop_linux.go takes the execution lock of package host, and reads the bytes. Other operating
//     systems, TLS connections and the nodes of lab/inproc use transport/goroutine_conn.go.
//  2. internal/clients/input.go splits the bytes into commands, with the parser in package resp.
//  3. ProcessCommand in internal/dispatch finds the command's Spec in package command. It refuses the command if, for
//     example, the client hasn't logged in or another node owns the key.
//  4. The handler in data/strings_set.go stores the value in the keyspace, and appends +OK to the client's output.
//     A handler never sees a socket, a file or a replica.
//  5. internal/propagation passes the change to the append-only file and to the replicas.
//  6. FlushBatch in internal/dispatch writes the append-only file, if enabled. Only then does the transport send the
//     batch's replies, in one write.
//  7. On each replica, internal/replication/stream.go hands the command to that node's own dispatcher.
//
// # Sub-packages
//
// The parts of a node. Each owns its state and lists what it uses of the others in a struct named Needs, which parts.go fills in:
//
//	option                what a program sets when it starts a node
//	internal/core         what all parts share
//	internal/clients      connections and what they wait for
//	internal/propagation  changes on their way to the append-only file and replicas
//	internal/storage      when to save and load
//	internal/replication  links to the master and to replicas
//	internal/clusterio    the bus, nodes.conf and routing
//	internal/sentinelio   a sentinel's links, file and scripts
//	internal/scripting    running scripts and functions
//	internal/keyspace     expiry, eviction and flushes
//	internal/migration    MIGRATE
//	internal/shutdown     ending in good order
//	internal/dispatch     the path of a command
//	internal/info         INFO, MEMORY, LATENCY and SLOWLOG
//	internal/debugcmd     DEBUG
//
// Formats and codecs:
//
//	resp               the client protocol, RESP2 and RESP3
//	rdb                snapshot files and DUMP payloads
//	aof                the append-only file's manifest and commands
//	cluster/bus        cluster bus packets
//	listpack           the compact encoding of small collections and streams
//	lzf                compression
//	sparse             a queue of bytes that doesn't store runs of zeros
//	hll                HyperLogLog
//	geo                geohashes and distances
//	slot               hash slots
//	glob               the patterns of KEYS and PSUBSCRIBE
//
// State machines, which make decisions but do no I/O:
//
//	repl               replication and FAILOVER
//	sentinel           monitoring, elections and failover
//	cluster            membership, slot ownership and elections
//	slotsync           atomic slot migration
//
// Storage:
//
//	store              the keyspace and its value types
//	stream             streams and consumer groups
//	persist            saving and loading snapshots and the append-only file
//
// Commands and features:
//
//	command            command metadata, error replies and the handler context
//	data               handlers of the commands that read and modify keys
//	config             redis.conf directives
//	config/confline    the one reader of redis.conf lines, also for the lab
//	acl                users and permissions
//	script             Lua scripts and functions
//	script/syntax      the Lua 5.1 parser
//	pubsub             subscriptions
//	tracking           client-side caching
//	metrics            histograms, the latency monitor and the slow log
//	version            the features of each Redis and Valkey release
//
// Networking:
//
//	transport          client connections and the event loop
//	link               connections of the state machines
//	migrate            connections of MIGRATE
//	secure             TLS configuration
//
// Process and operating system:
//
//	host               the execution lock, clock, timers and log
//	process            memory limits, file descriptors and the supervisor
//	thread             thread scheduling
//	files              portable renaming and removal
//	syserr             system errors in strerror's words
//	product            this program's version
//
// Vocabulary shared with the lab and the terminal program:
//
//	event              the kinds of events that a node reports
//	why                reasons why no failover happens
//	dialog             redis-cli's prompt, redirects and reply modes
//	bilingual          text in English and Chinese
//
// Programs:
//
//	cmd/redislab-node  the server
//	cli                redis-cli
//	clusteradmin       creating a cluster and moving its slots, for redis-cli and the lab
//	check              redis-check-aof and redis-check-rdb
//	bench              benchmarks against a real redis-server
//	command/gen        the generator of the command tables
//
// Test tools:
//
//	internal/wiretest  the tests of whole nodes
//	internal/nodetest  transcripts, with which each part of a node is tested
//	sim                a deterministic network simulator
//	recording          recorded replies of real servers
//	planted            deliberate bugs that tests must catch
//	mutate             fast fuzzing without coverage
//	testset            which tests run under which make target
//	freeport           free ports for child processes
//	cert               certificates for labs and tests
//	testcert           certificates in a test's temporary directory
package node
