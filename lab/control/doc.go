// Package control serves a lab's command language over HTTP, for tests and services in any language, and runs such programs with the lab's
// addresses in their environment:
//
//	s, err := control.Serve(l, control.Options{})
//	defer s.Close()
//	status, err := s.Run(ctx, control.Program{Args: []string{"pytest"}, Stdout: os.Stdout, Stderr: os.Stderr})
//
// The program then posts commands such as "kill master" to $REDISLAB_URL. The manual is lab/LANGUAGES.md.
//
// The following sections have the details that the manual leaves out.
//
// # Replies
//
// The API runs the lab's commands and "@NODE REDIS-COMMAND", but no programs such as redis-cli.
//
//   - After @NODE, answer is a string, number, list or null.
//   - find and wait-failover add node, which has id, addr, host and port.
//   - check adds checks, which has the count acked, the lists lost, failures and slips, and verdict.
//     The slips are your faults since the last reset that met nothing.
//   - GET of the URL returns url, topology, backend, speed, nodes, sentinels, client and env. If the lab has them, it adds
//     endpoint, master_name, password and ca_file. redislab up --fixture and the commands client and announce return the same.
//   - GET of /view returns the present nodes, links and faults.
//   - GET of /events returns one JSON object a line, with seq, at, node, kind, fields and text. ?after=SEQ skips older events,
//     and ?follow keeps the stream open.
//
// A request from a web page is recognized by its Origin or Sec-Fetch-Site header, and refused. The Host header must be localhost,
// a loopback address or a name given with --host. If the API listens beyond loopback, it may be any IP address.
//
// # A client's own addresses
//
// Up to 100 clients can get addresses of their own with the command client. The addresses survive a reset. The lab translates
// addresses in redirects, in replies to CLUSTER, ROLE and INFO, and in everything from sentinels. It doesn't translate them
// inside MULTI, script results, arguments, stored values, events or answers to @NODE.
//
// # A program in a scenario or playground
//
//   - redislab run --strict fails if no fault strikes, or if the program ends before the last fault. It also fails if the program
//     neither uses Redis after the first fault nor reports a write.
//   - To notice a program that only dials a dead node, --strict closes the first such connection instead of refusing it.
//   - A line such as "expect at most 5 lost writes" allows the loss of writes that were reported with acked.
//   - In a playground, rewinding restarts the program.
//
// # When a program ends
//
// Its child processes get SIGTERM after a second, and SIGKILL two seconds later. They are killed at once after --timeout, after
// kill -9 of the lab, and in explore and play. These processes can outlive the lab:
//
//   - On Linux: an orphan that has cleared its environment, if it has also left the process group or runs under up or run in a
//     terminal.
//   - On macOS: a process that has left the process group. Under up or run in a terminal, the rule for Windows applies.
//   - On Windows: any child process, and the program itself if the lab is killed.
//
// If the redislab process crashes or gets kill -9, the servers of the backends proc and redis die with it on Linux. On macOS, end
// those servers yourself. The lab's temporary folder remains, and the next lab deletes it.
package control
