package reshape_test

import (
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/base/lists"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
)

// playWithOwnClient sends the lines that begin with ">" to node-2 through a client, so that the lab doesn't see them.
func playWithOwnClient(t *testing.T, l *lab.Lab, script string) {
	for line := range strings.SplitSeq(script, "; ") {
		command, isOwn := strings.CutPrefix(line, "> ")
		if !isOwn {
			labtest.Play(t, l, line)
			continue
		}
		words := lists.Map(strings.Fields(command), func(word string) any { return word })
		if words[0] == "FUNCTION" {
			words = append(words, "#!lua name=precious\nredis.register_function('one', function() return 1 end)")
		}
		testkit.Must(t, l.MustNode("node-2").Client().Do(t.Context(), words...).Err())
	}
}

func TestRemoveNodeKeepsAReplicasOwnWrites(t *testing.T) {
	const (
		writable = "> CONFIG SET replica-read-only no; "
		readOnly = "> CONFIG SET replica-read-only yes; "
		own      = writable + "> SET own precious; "
		later    = "@node-1 SET later 1; "
		isKept   = "remove-node node-2 = is kept in"
	)
	for name, c := range map[string]struct{ settings, script string }{
		"stopped":         {"", own + "stop node-2; " + later + "remove-node node-2 ! last copy"},
		"read-only again": {"", own + readOnly + later + "stop node-2; " + later + "@node-1 SET more 1; " + isKept},
		"killed":          {"", own + "> SAVE; kill node-2; " + later + isKept},
		"a changed value": {`save=""`, writable + "> SET k precious; " + readOnly + isKept},
		"a library":       {"", writable + "> FUNCTION LOAD; " + readOnly + isKept},
		"a saved library": {"", "@node-1 FLUSHALL; wait 1s; " + writable + "> FUNCTION LOAD; stop node-2; " +
			"remove-node node-2 ! last copy"},
		"reset statistics": {"", writable + "> SET k precious; " + readOnly + "> CONFIG RESETSTAT; " + isKept},
		"restarted":        {"", writable + "> SET k precious; " + readOnly + "restart node-2; wait 2s; " + isKept},
		"cut off":          {"appendonly=yes", own + readOnly + "isolate node-2; " + later + isKept},
		"an AOF": {"appendonly=yes",
			own + readOnly + "stop node-2; " + later + "remove-node node-2 ! last copy"},
		"a full disk": {"", writable + "> SET k precious; " + readOnly + "> SAVE; fill-disk node-2; " +
			"remove-node node-2 ! can't save"},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, labtest.TopologyOf(t, "one-to-one "+c.settings), func(t *testing.T, l *lab.Lab) {
				playWithOwnClient(t, l, "@node-1 SET k v; wait 1s; "+c.script)
				if len(filesWith(t, l.Dir(), "precious")) == 0 {
					t.Error("the replica's write is in no file")
				}
			})
		})
	}
}

func TestRemoveNodeKeepsNothingOfAnOrdinaryReplica(t *testing.T) {
	const changes = "@node-1 SET k new; @node-1 DEL j; "
	for name, script := range map[string]string{
		"stopped":         "stop node-2; " + changes,
		"restarted":       "restart node-2; wait 2s; stop node-2; " + changes,
		"cut off":         "isolate node-2; " + changes,
		"another setting": "> CONFIG SET maxclients 99; load writes 100; wait 1s; " + changes,
		"a full disk":     "> CONFIG SET maxclients 99; fill-disk node-2; " + changes,
		"killed":          "@node-1 SET brief 1 EX 5; wait 1s; > SAVE; kill node-2; wait 9s; @node-1 SET later 1; ",
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
				playWithOwnClient(t, l, "@node-1 MSET k ordinary j 1; @node-1 FUNCTION LOAD "+shopLibrary+"; wait 1s; "+
					script+"@node-1 PING")
				testkit.Equal(t, "answer", testkit.List(l.Exec(t.Context(), "remove-node node-2")), "OK, <nil>")
				testkit.Equal(t, "files with its keys", len(filesWith(t, l.Dir(), "ordinary")), 0)
			})
		})
	}
}
