// Package check is the images' redis-check-rdb and redis-check-aof. It reads files with the server's own decoders, so it accepts the formats
// that the server loads. Verdicts and exit statuses are those of Redis's tools; the descriptions of damage are our own.
//
//	os.Exit(check.AOF(os.Args[1:], os.Stdin, os.Stdout))
//
// The manual doesn't show this package's names, so it promises nothing.
package check

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"redislab/node/base/syserr"
	"redislab/node/redis/rdb"
	"redislab/node/redis/version"
)

// RDB runs redis-check-rdb and returns its exit status. args are without the program's name.
func RDB(args []string, stdout, stderr io.Writer, getenv func(string) string) int {
	if len(args) != 1 {
		fmt.Fprintln(stderr, "Usage: redis-check-rdb <rdb-file-name>")
		return 1
	}
	if args[0] == "-v" || args[0] == "--version" {
		v, _ := version.FromEnvironment(getenv) // a wrong name is for the server to report
		fmt.Fprintln(stdout, "redis-check-rdb", v.RedisRelease())
		return 0
	}
	file, err := os.Open(args[0])
	if err != nil {
		fmt.Fprintf(stdout, "Cannot open file %s: %v\n", args[0], syserr.Plain(err))
		return 1
	}
	defer file.Close()
	if _, ok := checkRDB(stdout, args[0], bufio.NewReader(file)); !ok {
		return 1
	}
	return 0
}

// checkRDB reads a snapshot and prints a report. It returns the snapshot's length, and whether it is valid.
func checkRDB(out io.Writer, name string, r *bufio.Reader) (length int64, ok bool) {
	fmt.Fprintf(out, "[offset 0] Checking RDB file %s\n", name)
	expires, expired, now := 0, 0, time.Now().UnixMilli()
	stats, err := rdb.Decode(r, rdb.Handler{
		Aux: func(key, val []byte) error {
			fmt.Fprintf(out, "[info] AUX FIELD %s = '%s'\n", key, val)
			return nil
		},
		Entry: func(e *rdb.Entry) error {
			if e.HasExpire {
				if expires++; e.ExpireMS < now {
					expired++
				}
			}
			return nil
		},
	})
	if damage := (*rdb.Error)(nil); errors.As(err, &damage) {
		fmt.Fprintf(out, "--- RDB ERROR DETECTED ---\n[offset %d] %v\n", damage.Offset, damage.Err)
		if damage.Key != nil {
			fmt.Fprintf(out, "[additional info] Reading key '%s'\n", damage.Key)
		}
	} else if err != nil { // the file may be valid
		fmt.Fprintf(out, "[offset %d] Cannot check the rest: %v\n", stats.Bytes, err)
	} else {
		checksum := map[bool]string{true: "Checksum OK", false: "RDB file was saved with checksum disabled: no check performed."}[stats.Checksum]
		fmt.Fprintf(out, "[offset %[1]d] %[2]s\n[offset %[1]d] \\o/ RDB looks OK! \\o/\n", stats.Bytes, checksum)
	}
	fmt.Fprintf(out, "[info] %d keys read\n[info] %d expires\n[info] %d already expired\n", stats.Keys, expires, expired)
	return stats.Bytes, err == nil
}
