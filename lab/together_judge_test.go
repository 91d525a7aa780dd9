package lab_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/backend/netfault"
	"redislab/lab/base/lists"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/view"
	"redislab/node/resp"
)

// This judge compares keys, values and libraries. It shares no code with the lab's judges, which compare replication
// histories.

const (
	trialKeyPrefix = "key:"                  // begins each key that the judge follows
	farKeyPrefix   = trialKeyPrefix + "far:" // begins those in farDatabase
	libraryPrefix  = "library:"
	farDatabase    = "9"
)

// keySet has items of the form KEY=VALUE or library:NAME=CHECKSUM. No item is written twice.
type keySet map[string]bool

func keyItem(key, value string) string { return key + "=" + value }

func libraryItem(code string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(code, "#!lua name="), "\n")
	return fmt.Sprintf("%s%s=%08x", libraryPrefix, name, crc32.ChecksumIEEE([]byte(code)))
}

func nameOfItem(item string) string {
	name, _, _ := strings.Cut(item, "=")
	return name
}

func isLibrary(item string) bool { return strings.HasPrefix(item, libraryPrefix) }

func (s keySet) sorted() []string { return slices.Sorted(maps.Keys(s)) }

func (s keySet) String() string { return strings.Join(s.sorted(), " ") }

// put adds an item in place of any other with its name. It ignores the keys that the judge doesn't follow.
func (s keySet) put(item string) {
	if strings.HasPrefix(item, trialKeyPrefix) || isLibrary(item) {
		s.remove(nameOfItem(item))
		s[item] = true
	}
}

func (s keySet) remove(name string) {
	maps.DeleteFunc(s, func(item string, _ bool) bool { return nameOfItem(item) == name })
}

func (s keySet) libraries() keySet {
	found := maps.Clone(s)
	maps.DeleteFunc(found, func(item string, _ bool) bool { return !isLibrary(item) })
	return found
}

func (s keySet) within(other keySet) keySet { return s.without(s.without(other)) }

func (s keySet) without(others ...keySet) keySet {
	rest := maps.Clone(s)
	for _, other := range others {
		maps.DeleteFunc(rest, func(key string, _ bool) bool { return other[key] })
	}
	return rest
}

// nodeAnswer is what a node says about itself. It is empty if the node has no data or doesn't answer.
type nodeAnswer struct {
	isMaster     bool
	items        keySet
	clusterNodes string // "" outside of a cluster
}

// ask questions a node past all faults.
func (tr *trial) ask(n *lab.Node) nodeAnswer {
	conn := adminconn.New(func(ctx context.Context) (net.Conn, error) {
		c, err := tr.lab.Backend().Dial(ctx, netfault.LabEnd, n.Addr())
		if config := tr.lab.TLSConfig(); err == nil && config != nil {
			c = tls.Client(c, config)
		}
		return c, err
	}, "")
	defer conn.Close()
	ctx, cancel := context.WithTimeout(tr.t.Context(), time.Minute)
	defer cancel()
	for n.State() == view.StateUp && !n.Spec().Sentinel {
		answer, err := tr.askOnce(ctx, conn)
		if err == nil {
			return answer
		}
		if tr.lab.Clock().Sleep(ctx, 50*time.Millisecond) != nil { // it may be loading
			tr.fail("a node doesn't show its keys", "%s: %v", n.ID(), err)
		}
	}
	return nodeAnswer{items: keySet{}}
}

func (tr *trial) askOnce(ctx context.Context, conn *adminconn.Conn) (nodeAnswer, error) {
	replies, err := conn.Do(ctx, []string{"AUTH", firstPassword}, []string{"AUTH", laterPassword},
		[]string{"ROLE"}, []string{"FUNCTION", "LIST", "WITHCODE"}, []string{"CLUSTER", "NODES"})
	if err != nil {
		return nodeAnswer{}, err
	}
	role, libraries, clusterNodes := replies[2], replies[3], replies[4]
	if err := errors.Join(role.Err(), libraries.Err()); err != nil {
		return nodeAnswer{}, err
	}
	answer := nodeAnswer{isMaster: role.Items[0].Text == "master", items: keySet{}}
	for _, library := range libraries.Items {
		answer.items.put(libraryItem(lists.Last(library.Items).Text))
	}
	databases := []string{"0", farDatabase}
	if clusterNodes.Err() == nil {
		answer.clusterNodes, databases = clusterNodes.Text, databases[:1]
	}
	for _, database := range databases {
		if err := tr.readDatabase(ctx, conn, database, answer.items); err != nil {
			return nodeAnswer{}, err
		}
	}
	return answer, nil
}

// readDatabase adds the keys of a database, if the node has that database.
func (tr *trial) readDatabase(ctx context.Context, conn *adminconn.Conn, database string, items keySet) error {
	replies, err := conn.Do(ctx, []string{"SELECT", database}, []string{"KEYS", trialKeyPrefix + "*"})
	if err != nil {
		return err
	}
	keys := replies[1].Strings()
	if len(keys) == 0 {
		return replies[1].Err()
	}
	values, err := conn.Do(ctx, lists.Map(keys, func(key string) []string { return []string{"GET", key} })...)
	if err != nil {
		return err
	}
	for i, value := range values {
		switch {
		case isRefusedByCluster(value): // in a cluster, no key gets a second value
			items.put(keyItem(keys[i], tr.values[keys[i]]))
		case value.Err() != nil:
			return value.Err()
		case value.Text != "":
			items.put(keyItem(keys[i], value.Text))
		}
	}
	return nil
}

func isRefusedByCluster(reply resp.Value) bool {
	code, _, _ := strings.Cut(reply.Text, " ")
	return reply.Err() != nil && slices.Contains([]string{"MOVED", "ASK", "CLUSTERDOWN"}, code)
}

// memoryOf returns the keys in a node's memory. n may be nil.
func (tr *trial) memoryOf(n *lab.Node) keySet {
	if n == nil {
		return nil
	}
	if n.State() == view.StatePaused {
		return tr.frozen[n.ID()]
	}
	return tr.ask(n).items
}

func (tr *trial) askMasters() []nodeAnswer {
	return lists.Filter(lists.Map(tr.lab.Nodes(), tr.ask), func(a nodeAnswer) bool { return a.isMaster })
}

// served returns the keys of the masters.
func (tr *trial) served() keySet {
	all := keySet{}
	for _, master := range tr.askMasters() {
		maps.Copy(all, master.items)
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
		if n.State() == view.StateUp || n.State() == view.StatePaused {
			maps.Copy(all, tr.memoryOf(n))
			continue
		}
		loaded := settingOf(tr.topology, "dbfilename", "dump.rdb")
		config, _ := os.ReadFile(n.ConfigFile()) // without a file, the defaults apply
		if bytes.Contains(config, []byte("appendonly yes")) {
			loaded = settingOf(tr.topology, "appenddirname", "appendonlydir")
		}
		maps.Copy(all, tr.keysInFiles(filepath.Join(n.Dir(), loaded)))
	}
	return all
}

func (tr *trial) checkMembers() {
	got := slices.Sorted(slices.Values(lists.Map(tr.lab.Nodes(), (*lab.Node).ID)))
	if want := slices.Sorted(slices.Values(tr.members)); !slices.Equal(got, want) {
		tr.fail("the lab has the wrong members", "got %v, want %v", got, want)
	}
}

// checkRemoval demands that the remaining nodes, or the folders that were named, have all keys of a removed node.
func (tr *trial) checkRemoval(id string, had keySet) {
	tr.score.add("removed a node")
	lost := had.without(tr.holdings(tr.lab.Nodes()...), tr.deleted, had.libraries(), tr.keysInNamedFolders())
	if len(lost) > 0 {
		tr.fail("remove-node deletes the last copy", "only %s had %v", id, lost)
	}
}

// checkServes demands that the masters have exactly these keys.
func (tr *trial) checkServes(want keySet) {
	if got := tr.served(); !maps.Equal(got, want) {
		tr.fail("the masters have other keys", "they lack [%v], and have gained [%v]", want.without(got), got.without(want))
	}
}
