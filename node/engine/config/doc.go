// Package config models redis.conf as data: each directive with its values and default. One table lists every directive
// of Redis 7.0, and drives the parsing of configuration files and of redis-server's command line as well as CONFIG GET,
// CONFIG SET and CONFIG REWRITE.
//
//	set, err := config.Parse(os.Args[1:], os.Stdin, os.ReadFile)
//	var fatal *config.FatalError
//	if errors.As(err, &fatal) {
//		fmt.Fprint(os.Stderr, fatal) // the text that redis-server prints, line number included
//		os.Exit(1)
//	}
//	port := set.Int("port")
//	points := set.SavePoints()
//
//	err = set.ApplyAs(caller, []string{"maxmemory", "100mb", "hz", "20"}, func(changed []string) error {
//		return server.adopt(changed) // listen on another port, resize the backlog, …
//	})
//	content := set.Rewrite(old) // what CONFIG REWRITE writes over the file's old content
//
// A Set is plain data and has no lock, so its owner must guard it like the rest of its state. Sets share nothing, which lets any number of nodes run
// in one process. Apart from expanding wildcards in include, the package does I/O only through the reader and the function passed to Parse.
//
// The manual doesn't show this package's names, so it promises nothing.
package config
