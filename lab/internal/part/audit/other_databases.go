package audit

import (
	"context"
	"fmt"
	"regexp"

	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/runtime/caller"
	"redislab/lab/say"
)

// RecordMiss records a method that has found no key in database 0, if another database has that key.
func (p *Part) RecordMiss(n *fleet.Node, method, key string, isMissing bool) {
	if !isMissing {
		return
	}
	for _, db := range p.otherDatabases(n) {
		ctx, cancel := context.WithTimeout(p.fleet.Ctx, fleet.QueryTimeout)
		replies, err := n.Probe(ctx, []string{"SELECT", db}, []string{"EXISTS", key}, []string{"SELECT", "0"})
		cancel()
		if err == nil && replies[1].Int == 1 {
			p.recordOtherDatabase(n, fmt.Sprintf("%s(%q)", method, key), db)
			return
		}
	}
}

// RecordNoKeys records a method that has found database 0 empty, if another database is not.
func (p *Part) RecordNoKeys(n *fleet.Node, method string, isEmpty bool) {
	if !isEmpty {
		return
	}
	if others := p.otherDatabases(n); len(others) > 0 {
		p.recordOtherDatabase(n, method+"()", others[0])
	}
}

func (p *Part) recordOtherDatabase(n *fleet.Node, call, db string) {
	hint := say.Textf("%s has that data in database %s, so read it with a client", "%s 的这些数据在 %s 号数据库，请用客户端读取", n.ID(), db)
	miss := faultlog.Fault{Line: call, Meets: faultlog.Keys, Meters: Counted(false), Hint: hint}
	p.Log.Add(miss, caller.Find())
}

var otherDatabasePattern = regexp.MustCompile(`(?m)^db([1-9]\d*):`)

// otherDatabases returns the numbers of the databases beyond 0 that have keys, if a test may want to know.
func (p *Part) otherDatabases(n *fleet.Node) (numbers []string) {
	if !p.AnswersForSlips() {
		return nil
	}
	info, _ := n.Query("INFO", "keyspace") // without a reply, it lists nothing
	for _, m := range otherDatabasePattern.FindAllStringSubmatch(info.Text, -1) {
		numbers = append(numbers, m[1])
	}
	return numbers
}
