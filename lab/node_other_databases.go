package lab

import (
	"context"
	"fmt"
	"regexp"

	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
)

// recordMiss records a method that has found no key in database 0, if another database has that key.
func (n *Node) recordMiss(method, key string, isMissing bool) {
	if !isMissing {
		return
	}
	for _, db := range n.otherDatabases() {
		ctx, cancel := context.WithTimeout(n.lab.ctx, queryTimeout)
		replies, err := n.Probe(ctx, []string{"SELECT", db}, []string{"EXISTS", key}, []string{"SELECT", "0"})
		cancel()
		if err == nil && replies[1].Int == 1 {
			n.recordOtherDatabase(fmt.Sprintf("%s(%q)", method, key), db)
			return
		}
	}
}

// recordNoKeys records a method that has found database 0 empty, if another database is not.
func (n *Node) recordNoKeys(method string, isEmpty bool) {
	if !isEmpty {
		return
	}
	if others := n.otherDatabases(); len(others) > 0 {
		n.recordOtherDatabase(method+"()", others[0])
	}
}

func (n *Node) recordOtherDatabase(call, db string) {
	hint := say.Textf("%s has that data in database %s, so read it with a client", "%s 的这些数据在 %s 号数据库，请用客户端读取", n.ID(), db)
	miss := faultlog.Fault{Line: call, Meets: faultlog.Keys, Meters: counted(false), Hint: hint}
	n.lab.faults.log.Add(miss, caller.Find())
}

var otherDatabasePattern = regexp.MustCompile(`(?m)^db([1-9]\d*):`)

// otherDatabases returns the numbers of the databases beyond 0 that have keys, if a test may want to know.
func (n *Node) otherDatabases() (numbers []string) {
	if !n.lab.answersForSlips() {
		return nil
	}
	info, _ := n.query("INFO", "keyspace") // without a reply, it lists nothing
	for _, m := range otherDatabasePattern.FindAllStringSubmatch(info.Text, -1) {
		numbers = append(numbers, m[1])
	}
	return numbers
}
