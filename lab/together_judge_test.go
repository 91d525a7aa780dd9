package lab_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"io/fs"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/internal/adminconn"
	"redislab/lab/internal/lists"
	"redislab/lab/internal/testkit"
	"redislab/node/rdb"
	"redislab/node/resp"
)

// This judge compares the names of keys. It shares no code with the lab's judges, which compare replication histories.

// trialKeyPrefix begins each key that a trial writes. No key is written twice.
const trialKeyPrefix = "key:"

type keySet map[string]bool

func (s keySet) String() string { return strings.Join(slices.Sorted(maps.Keys(s)), " ") }

func (s keySet) add(key string) {
	if strings.HasPrefix(key, trialKeyPrefix) {
		s[key] = true
	}
}

func (s keySet) without(others ...keySet) keySet {
	rest := maps.Clone(s)
	for _, other := range others {
		maps.DeleteFunc(rest, func(key string, _ bool) bool { return other[key] })
	}
	return rest
}

// ask returns a node's role and keys, past all faults. The role is "" if the node has no data or doesn't answer.
func (tr *trial) ask(n *lab.Node) (role string, keys keySet) {
	conn := adminconn.New(func(ctx context.Context) (net.Conn, error) {
		c, err := tr.lab.Backend().Dial(ctx, lab.LabEnd, n.Addr())
		if config := tr.lab.TLSConfig(); err == nil && config != nil {
			c = tls.Client(c, config)
		}
		return c, err
	}, "")
	defer conn.Close()
	ctx, cancel := context.WithTimeout(tr.t.Context(), time.Minute)
	defer cancel()
	keys = keySet{}
	for n.State() == lab.StateUp && !n.Spec().Sentinel {
		replies, err := conn.Do(ctx, []string{"AUTH", firstPassword}, []string{"AUTH", laterPassword},
			[]string{"ROLE"}, []string{"KEYS", "*"})
		if err == nil && replies[2].Err() == nil && replies[3].Err() == nil {
			for _, key := range replies[3].Strings() {
				keys.add(key)
			}
			return replies[2].Items[0].Text, keys
		}
		if tr.lab.Clock().Sleep(ctx, 50*time.Millisecond) != nil { // it may be loading
			tr.fail("a node doesn't show its keys", "%s: %v %v", n.ID(), replies, err)
		}
	}
	return "", keys
}

// memoryOf returns the keys in a node's memory. n may be nil.
func (tr *trial) memoryOf(n *lab.Node) keySet {
	if n == nil {
		return nil
	}
	if n.State() == lab.StatePaused {
		return tr.frozen[n.ID()]
	}
	_, keys := tr.ask(n)
	return keys
}

// served returns the keys of the masters.
func (tr *trial) served() keySet {
	all := keySet{}
	for _, n := range tr.lab.Nodes() {
		if role, keys := tr.ask(n); role == "master" {
			maps.Copy(all, keys)
		}
	}
	return all
}

// holdings returns the keys that nodes have anywhere, in their memory or in a file.
func (tr *trial) holdings(nodes ...*lab.Node) keySet {
	all := keySet{}
	for _, n := range nodes {
		maps.Copy(all, tr.memoryOf(n))
		maps.Copy(all, tr.keysInFiles(n.Dir()))
	}
	return all
}

// survivors returns the keys that the running nodes have, and those that the others would load.
func (tr *trial) survivors() keySet {
	all := keySet{}
	for _, n := range tr.lab.Nodes() {
		if n.State() == lab.StateUp || n.State() == lab.StatePaused {
			maps.Copy(all, tr.memoryOf(n))
			continue
		}
		config, _ := os.ReadFile(n.ConfigFile()) // without a file, the defaults apply
		if bytes.Contains(config, []byte("appendonly yes")) {
			maps.Copy(all, tr.keysInFiles(filepath.Join(n.Dir(), "appendonlydir")))
		} else {
			maps.Copy(all, tr.keysInFiles(filepath.Join(n.Dir(), "dump.rdb")))
		}
	}
	return all
}

// keysInFiles returns the keys of all snapshots and append-only files at or below a path.
func (tr *trial) keysInFiles(root string) keySet {
	all := keySet{}
	err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		switch {
		case err != nil: // a node may replace its files at any time
		case filepath.Base(path) == "dump.rdb":
			readSnapshot(path, all)
		case strings.HasSuffix(path, ".manifest"):
			maps.Copy(all, readAppendOnlyFiles(path))
		}
		return nil
	})
	testkit.Must(tr.t, err)
	return all
}

// readSnapshot adds the keys of a snapshot, as far as it can be read.
func readSnapshot(path string, keys keySet) {
	data, _ := os.ReadFile(path)
	add := func(e *rdb.Entry) error {
		keys.add(string(e.Key))
		return nil
	}
	_, _ = rdb.Decode(bytes.NewReader(data), rdb.Handler{Entry: add, Newest: rdb.AnyVersion})
}

// readAppendOnlyFiles returns the keys that the files of a manifest leave, as far as they can be read.
func readAppendOnlyFiles(manifest string) keySet {
	keys := keySet{}
	text, _ := os.ReadFile(manifest)
	for line := range strings.Lines(string(text)) {
		row := strings.Fields(line) // file NAME seq NUMBER type TYPE
		path := filepath.Join(filepath.Dir(manifest), row[1])
		switch row[5] {
		case "b":
			readSnapshot(path, keys)
		case "i":
			replayCommands(path, keys)
		}
	}
	return keys
}

func replayCommands(path string, keys keySet) {
	data, _ := os.ReadFile(path)
	in := bufio.NewReader(bytes.NewReader(data))
	for {
		value, err := resp.ReadValue(in)
		command := value.Strings()
		if err != nil || len(command) == 0 {
			return
		}
		switch strings.ToLower(command[0]) {
		case "set", "restore", "restore-asking":
			keys.add(command[1])
		case "del", "unlink":
			for _, key := range command[1:] {
				delete(keys, key)
			}
		}
	}
}

func (tr *trial) checkMembers() {
	got := slices.Sorted(slices.Values(lists.Map(tr.lab.Nodes(), (*lab.Node).ID)))
	if want := slices.Sorted(slices.Values(tr.members)); !slices.Equal(got, want) {
		tr.fail("the lab has the wrong members", "got %v, want %v", got, want)
	}
}

// checkRemoval demands that the remaining nodes have all that a removed one had.
func (tr *trial) checkRemoval(id string, had keySet) {
	tr.score.add("removed a node")
	if lost := had.without(tr.holdings(tr.lab.Nodes()...), tr.deleted); len(lost) > 0 {
		tr.fail("remove-node deletes the last copy", "only %s had %v", id, lost)
	}
}

// checkServes demands that the masters have exactly these keys.
func (tr *trial) checkServes(want keySet) {
	if got := tr.served(); !maps.Equal(got, want) {
		tr.fail("the masters have other keys", "they lack [%v], and have gained [%v]", want.without(got), got.without(want))
	}
}
