package reshape_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"redislab/lab"
	"redislab/lab/inproc"
	"redislab/lab/internal/tests/labtest"
	"redislab/lab/internal/tests/testkit"
	"redislab/node/testkit/testset"
)

const shopLibrary = `"#!lua name=shop\nredis.register_function('one', function() return 1 end)"`

// firstSlotsKeys are in the slots 0 and 3443. In a cluster of three, node-1 gives each of them to another master.
func firstSlotsKeys() []string { return []string{"k596", "{user1000}.paid"} }

func setFirstSlotsKeys(t *testing.T, l *lab.Lab) {
	for _, key := range firstSlotsKeys() {
		labtest.DoAll(t, l, "@node-1 SET "+key+" precious")
	}
}

// filesWith returns the files below dir that contain a text.
func filesWith(t *testing.T, dir, text string) (names []string) {
	testkit.Must(t, filepath.WalkDir(dir, func(path string, _ os.DirEntry, err error) error {
		content, _ := os.ReadFile(path) // a folder has none
		if strings.Contains(string(content), text) {
			names = append(names, filepath.ToSlash(strings.TrimPrefix(path, dir)))
		}
		return err
	}))
	return names
}

func TestTakersSaveBeforeAMasterGoes(t *testing.T) {
	for i, c := range []struct{ name, topology, script string }{
		{"a snapshot", `cluster:3,0 save=""`, "remove-node node-1"},
		{"an AOF that is off", "cluster:3,0 appendonly=yes", "@node-2 CONFIG SET appendonly no; remove-node node-1"},
		{"replicas", "cluster:3,1", "remove-node node-1"},
		{"a full disk", "cluster:3,0", "fill-disk node-3; remove-node node-1 ! node-3 can't save; " +
			"@node-1 DBSIZE = 2; repair node-3; remove-node node-1"},
		{"a full disk and an AOF", "cluster:3,0 appendonly=yes",
			"fill-disk node-3; remove-node node-1 ! node-3 can't save; repair node-3; wait 2s; remove-node node-1"},
		{"an empty master", "cluster:3,0 cluster-allow-replica-migration=no",
			"reshard 5461 node-1 node-2; remove-node node-1"},
		{"a former master", "cluster:3,0", "@node-2 FUNCTION LOAD " + shopLibrary + "; reshard 9 node-1 node-2; " +
			"reshard 5452 node-1 node-3; wait 5s; remove-node node-1"},
		{"RemoveNode", "cluster:3,0", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			if i > 0 {
				testset.All.Only(t)
			}
			inproc.Bubble(t, func(t *testing.T) {
				topology := labtest.TopologyOf(t, c.topology)
				l := lab.Run(t, topology, inproc.Sim(), lab.Dir(t.TempDir()))
				setFirstSlotsKeys(t, l)
				labtest.DoAll(t, l, "@node-1 FUNCTION LOAD "+shopLibrary, "@node-1 SAVE")
				if c.script == "" {
					testkit.Must(t, l.RemoveNode(t.Context(), "node-1"))
				} else {
					labtest.Play(t, l, c.script)
				}
				killed := labtest.AsAfterKill(t, l)
				testkit.Must(t, l.Close())
				l, err := lab.Start(t.Context(), topology, inproc.Sim(), lab.Dir(killed))
				testkit.Must(t, err)
				defer func() { testkit.Must(t, l.Close()) }()
				labtest.DoAll(t, l, "wait 5s")
				for _, key := range firstSlotsKeys() {
					testkit.Equal(t, key, l.MasterOf(t, key).Get(key), "precious")
				}
				labtest.Play(t, l, "@node-2 FCALL one 0 = 1")
				testkit.Equal(t, "a copy is left", strings.Contains(labtest.KeptDataNotices(l), "before-remove"), false)
			})
		})
	}
}

func TestAnInterruptedRemovalKeepsTheEarlierFiles(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		topology := labtest.TopologyOf(t, "cluster:3,0 node-1.appendonly=yes")
		l := lab.Run(t, topology, inproc.Sim(), lab.Dir(t.TempDir()))
		setFirstSlotsKeys(t, l)
		labtest.DoAll(t, l, "delay client node-2 50ms")
		removed := make(chan error)
		go func() { removed <- l.Do(t.Context(), "remove-node node-1") }()
		testkit.Must(t, l.Clock().Sleep(t.Context(), time.Second))
		killed := labtest.AsAfterKill(t, l)
		labtest.DoAll(t, l, "kill node-2")
		testkit.Match(t, "remove-node", <-removed, "…its earlier files are in …before-remove")
		kept := filesWith(t, filepath.Join(l.Dir(), "before-remove"), "precious")
		testkit.Match(t, "files with the keys", kept, "…/node-1/appendonlydir/…")
		testkit.Must(t, l.Close())

		for _, wantsNotice := range []bool{true, false} {
			l, err := lab.Start(t.Context(), topology, inproc.Sim(), lab.Dir(killed))
			testkit.Must(t, err)
			isNamed := strings.Contains(labtest.KeptDataNotices(l), filepath.Join(killed, "before-remove"))
			testkit.Equal(t, "the copy is named", isNamed, wantsNotice)
			testkit.Must(t, l.Close())
		}
		testkit.Equal(t, "after a kill", filesWith(t, filepath.Join(killed, "before-remove"), "precious"), kept)
	})
}

func TestAMasterSavesBeforeItsReplicaGoes(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := lab.Run(t, lab.OneToOne(), inproc.Sim(), lab.Dir(t.TempDir()))
		labtest.Play(t, l, "@node-1 SET k v; wait 1s; @node-2 SAVE; fill-disk node-1; "+
			"remove-node node-2 ! node-1 can't save; repair node-1; remove-node node-2")
		killed := labtest.AsAfterKill(t, l)
		testkit.Must(t, l.Close())
		testkit.Equal(t, "k", lab.Run(t, lab.OneToOne(), inproc.Sim(), lab.Dir(killed)).Master(t).Get("k"), "v")
	})
}

func TestAMasterWithItsOwnVersionOfALibraryStays(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := lab.Run(t, lab.Cluster(3, 0), inproc.Sim(), lab.Dir(t.TempDir()))
		for i, n := range l.Nodes() {
			labtest.DoAll(t, l, "@"+n.ID()+" FUNCTION LOAD "+strings.Replace(shopLibrary, "1", fmt.Sprint(i), 1))
		}
		labtest.Play(t, l, "remove-node node-1 ! `FUNCTION DELETE shop` on node-1")
	})
}

func TestATakersSaveKeepsKeysThatAReshardHasMoved(t *testing.T) {
	inproc.Bubble(t, func(t *testing.T) {
		l := lab.Run(t, labtest.TopologyOf(t, "cluster:3,0"), inproc.Sim(), lab.Dir(t.TempDir()))
		labtest.DoAll(t, l, "@node-1 SET hello precious", "@node-1 SAVE", "reshard 900 node-1 node-3", "fill-disk node-2")
		_, err := l.Exec(t.Context(), "remove-node node-3")
		testkit.Match(t, "remove-node", err, "…its earlier files are in …before-remove")
		if len(filesWith(t, filepath.Join(l.Dir(), "before-remove"), "precious")) == 0 {
			t.Error("the key is in no kept file")
		}
		testkit.Match(t, "Close", l.Close(), "…node-2 couldn't save…")
	})
}
