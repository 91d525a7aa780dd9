package check_test

import (
	"bytes"
	"cmp"
	"os"
	"os/exec"
	"strings"
	"testing"

	"redislab/node/client/check"
	"redislab/node/redis/rdb"
	"redislab/node/testkit/testset"
)

// TestCheckToolsLikeRedis runs each case with our tools and, if they are installed, with Redis's. The file "f" is the one that may be cut.
func TestCheckToolsLikeRedis(t *testing.T) {
	var b bytes.Buffer
	e := rdb.NewEncoder(&b, rdb.Options{Checksum: true})
	e.Header()
	e.Append(func(dst []byte, s *rdb.Serializer) []byte {
		return rdb.AppendString(rdb.AppendKey(dst, s, rdb.Expires(5), rdb.TypeString, "k"), s, "value")
	})
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	const set, multi = "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n", "*1\r\n$5\r\nMULTI\r\n"
	const early, late = "#TS:100\r\n" + set, "#TS:200\r\n" + set
	snapshot := b.String()
	others := map[string]string{"base": snapshot, "last": "file base seq 1 type b\nfile f seq 1 type i\n", "first": "file f seq 1 type b\nfile base seq 1 type i\n"}
	for _, c := range []struct {
		command, stdin, file string
		status               int
		output, cutTo        string
	}{
		{"rdb f", "", snapshot, 0, "RDB looks OK! \\o/\n[info] 1 keys read\n[info] 1 expires\n[info] 1 already expired", ""},
		{"rdb f", "", snapshot[:len(snapshot)-12], 1, "--- RDB ERROR DETECTED ---", ""},
		{"rdb f", "", strings.Replace(snapshot, "value", "valve", 1), 1, "--- RDB ERROR DETECTED ---", ""},
		{"aof missing", "", "", 1, "Cannot open file missing: No such file or directory", ""},
		{"aof last", "", "", 0, "INCR AOF f is empty\nAll AOF files and manifest are valid", ""},
		{"aof f", "", set, 0, "size=27, ok_up_to=27, ok_up_to_line=8, diff=0\nAOF f is valid", ""},
		{"aof f", "y", set + set[:9], 1, "AOF f is not valid. Use the --fix option", ""},
		{"aof --fix f", "n", set + set[:9], 1, "Continue? [y/N]: Aborting...", ""},
		{"aof --fix f", "", set + set[:9], 1, "Continue? [y/N]: Aborting...", ""},
		{"aof --fix f", "y", snapshot + set + "garbage\n" + set, 0, "Successfully truncated AOF f", snapshot + set},
		{"aof --fix f", "y", snapshot[:15] + set, 1, "RDB preamble of AOF file is not sane", ""},
		{"aof --fix last", "Y\n", set + multi + set, 0, "from 69 bytes, with 42 bytes, to 27 bytes", set},
		{"aof --fix first", "y", set + set[:9], 1, "because it is not the last file", ""},
		{"aof --truncate-to-timestamp 100 last", "", early + late, 0, "Successfully truncated AOF f to timestamp 100", early},
		{"aof --truncate-to-timestamp 200 f", "", early + late, 0, "Truncate nothing in AOF f", ""},
		{"aof --truncate-to-timestamp 99 f", "", early + late, 1, "has nothing before timestamp 99", ""},
		{"aof --truncate-to-timestamp 100 first", "", early + late, 1, "because it is not the last file", ""},
	} {
		tool, args := strings.Fields(c.command)[0], strings.Fields(c.command)[1:]
		try := func(who string, run func(out *bytes.Buffer) int) {
			t.Chdir(t.TempDir())
			others["f"] = c.file
			for name, text := range others {
				if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			var out bytes.Buffer
			if status := run(&out); status != c.status || !strings.Contains(out.String(), c.output) {
				t.Errorf("%s %s: status %d and\n%s\nwant status %d and %q", who, c.command, status, &out, c.status, c.output)
			}
			if left, _ := os.ReadFile("f"); string(left) != cmp.Or(c.cutTo, c.file) {
				t.Errorf("%s %s leaves %q, want %q", who, c.command, left, cmp.Or(c.cutTo, c.file))
			}
		}
		try("our", func(out *bytes.Buffer) int {
			if tool == "rdb" {
				return check.RDB(args, out, out, os.Getenv)
			}
			return check.AOF(args, strings.NewReader(c.stdin), out)
		})
		if path, ok := testset.Optional(t, "redis-check-"+tool); ok {
			try("Redis's", func(out *bytes.Buffer) int {
				cmd := exec.Command(path, args...)
				cmd.Stdin, cmd.Stdout = strings.NewReader(c.stdin), out
				_ = cmd.Run() // the status is compared
				return cmd.ProcessState.ExitCode()
			})
		}
	}
}
