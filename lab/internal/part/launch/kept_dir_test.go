package launch_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
)

// slowFirstAOF returns a script after which node-1 needs some microseconds more to write k into a new append-only file.
func slowFirstAOF(microseconds string) string {
	return "@node-1 CONFIG SET appendonly no; @node-1 SET k v; " +
		"@node-1 CONFIG SET rdb-key-save-delay " + microseconds + "; @node-1 CONFIG SET appendonly yes"
}

func TestCloseGivesUpOnAnEndlessFirstAOF(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := lab.Run(t, labtest.TopologyOf(t, `single appendonly=yes save=""`), inproc.Sim(), lab.Dir(t.TempDir()))
		labtest.DoAll(t, l, strings.Split(slowFirstAOF("100000000"), "; ")...)
		testkit.Match(t, "Close", l.Close(), "…node-1 couldn't save …: it hasn't finished its first append-only file; …")
	})
}

func TestReopeningKeepsTheKeys(t *testing.T) {
	const (
		set        = "@master SET k v; wait 1s; "
		fromMaster = "the master starts with that data"
		noSaves    = ` save=""`
	)
	for name, c := range map[string]struct {
		topology, script string
		fromCopy         bool
		want, notice     string
	}{
		"ordinary":         {"tree:1,1", set + "wait 20s", false, "v", ""},
		"AOF":              {"one-to-one appendonly=yes" + noSaves, set + "wait 1s", false, "v", ""},
		"a writable one":   {"one-to-one replica-read-only=no", set + "wait 1s", false, "v", ""},
		"a healthy copy":   {"one-to-one appendonly=yes", set + "wait 1s", true, "v", ""},
		"TLS":              {labtest.QuickSentinel + " tls=yes", "kill node-1; wait-failover; " + set + "wait 1s", false, "v", ""},
		"FLUSHALL":         {"one-to-one", set + "stop node-2; @master FLUSHALL", false, "", ""},
		"unsaved FLUSHALL": {"one-to-one" + noSaves, set + "@node-2 SAVE; @master FLUSHALL", false, "", ""},
		"a killed master":  {"one-to-many:2", set + "kill node-1", false, "v", fromMaster},
		"its copy":         {"one-to-one", set + "kill node-1", true, "v", fromMaster},
		"a wiped AOF":      {"one-to-one appendonly=yes", set + "kill node-1; wipe node-1", true, "v", fromMaster},
		"an empty AOF": {"one-to-one appendonly=yes",
			set + "cut node-1 node-2; kill node-1; wipe node-1; restart node-1", false, "v", fromMaster},
		"a slow first AOF": {"single appendonly=yes" + noSaves, slowFirstAOF("2000000"), false, "v", ""},
		"a cluster":        {"cluster:3,1", "@node-2 SET k v; wait 1s; kill node-2", false, "v", fromMaster},
		"two histories": {"one-to-one", set + "cut node-1 node-2; kill node-1; restart node-1; @node-1 SET j v",
			false, "", `node-2 had data that the masters lack, in dump.rdb (missing: "k")`},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Bubble(t, func(t *testing.T) {
				dir, topology := t.TempDir(), labtest.TopologyOf(t, c.topology)
				l := lab.Run(t, topology, inproc.Sim(), lab.Dir(dir))
				labtest.DoAll(t, l, strings.Split(c.script, "; ")...)
				if c.fromCopy {
					dir = t.TempDir()
					testkit.Must(t, l.Parts().Moments.CopyData(t.Context(), dir))
				}
				testkit.Must(t, l.Close())
				for _, notice := range []string{c.notice, ""} { // the second reopening is an ordinary one
					l = lab.Run(t, topology, inproc.Sim(), lab.Dir(dir))
					testkit.Equal(t, "k", labtest.MasterOfKey(t, l, "k").Client().Get(t.Context(), "k").Val(), c.want)
					if got := labtest.KeptDataNotices(l); (got == "") != (notice == "") || !strings.Contains(got, notice) {
						t.Errorf("notices = %q, want %q", got, notice)
					}
					testkit.Must(t, l.Close())
				}
			})
		})
	}
}

func TestSecondLabInAFolderChangesNothing(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		dir := t.TempDir()
		l := lab.Run(t, lab.Single(), inproc.Sim(), lab.Dir(dir), lab.WithTLS())
		labtest.DoAll(t, l, "kill node-1", "wipe node-1")
		before, err := os.ReadFile(filepath.Join(dir, lab.CAFile))
		testkit.Must(t, err)
		_, err = lab.Start(t.Context(), lab.OneToOne(), inproc.Sim(), lab.Dir(dir), lab.WithTLS())
		if !strings.Contains(fmt.Sprint(err), "another running lab") {
			t.Errorf("Start = %v, want a refusal", err)
		}
		after, _ := os.ReadFile(filepath.Join(dir, lab.CAFile))
		testkit.Equal(t, "the certificate", string(after), string(before))
	})
}

func TestCloseNamesANodeThatCannotSave(t *testing.T) {
	for _, topology := range []string{"one-to-one", `one-to-one appendonly=yes save=""`} {
		inproc.Bubble(t, func(t *testing.T) {
			const script = "fill-disk node-2; @node-1 SET k v; wait 2s"
			l := lab.Run(t, labtest.TopologyOf(t, topology), inproc.Sim(), lab.Dir(t.TempDir()))
			labtest.DoAll(t, l, strings.Split(script, "; ")...)
			got := fmt.Sprint(l.Close())
			if !strings.Contains(got, "node-2 couldn't save") || strings.Contains(got, "node-1") {
				t.Errorf("%s: Close = %s, want an error about node-2", topology, got)
			}

		})
	}
}

func TestRemoveNodeJudgesMemoryAndFiles(t *testing.T) {
	const writable = "@node-2 CONFIG SET replica-read-only no; @node-1 SET k v; wait 1s; "
	for name, c := range map[string]struct{ topology, script string }{
		"a skipped snapshot": {"one-to-one", "@node-1 SET k v; wait 1s; stop node-2; kill node-1; cut node-1 node-2; " +
			"restart node-1; echo 'appendonly yes' >> node-2/redis.conf; restart node-2; kill node-2; restart node-2; " +
			"wait 3s; remove-node node-2 ! dump.rdb"},
		"a snapshot beside an older AOF": {"one-to-one", "@node-1 SET old 1; wait 1s; " +
			"@node-2 CONFIG SET appendonly yes; wait 1s; @node-1 DEL old; wait 1s; @node-2 CONFIG SET appendonly no; " +
			"@node-1 SET k v; wait 1s; stop node-2; kill node-1; wipe node-1; cut node-1 node-2; restart node-1; " +
			"echo 'appendonly yes' >> node-2/redis.conf; restart node-2; wait 3s; remove-node node-2 ! dump.rdb"},
		"an AOF and a snapshot": {"one-to-one appendonly=yes", "@node-1 SET k v; wait 1s; restart node-2; restart node-1; " +
			"wait-ready; remove-node node-2"},
		"its own value": {"one-to-one", writable + "@node-2 SET k own; @node-2 CONFIG SET replica-read-only yes; " +
			"remove-node node-2 ! writes of its own; stop node-2; remove-node node-2 ! dump.rdb"},
		"nothing of its own": {"one-to-one", writable + "@node-1 HSET h a 1; @node-1 EXPIRE h 999; @node-1 XADD s * a 1; " +
			"wait 1s; stop node-2; @node-1 SET later 1; remove-node node-2"},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, labtest.TopologyOf(t, c.topology), func(t *testing.T, l *lab.Lab) {
				labtest.Play(t, l, c.script)
			})
		})
	}
}
