package fleet

import (
	"context"
	"errors"
	"strconv"
	"strings"

	"redislab/lab/internal/clients/goredis"
	"redislab/lab/internal/nodes/adminconn"
	"redislab/lab/internal/nodes/holdings"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/resp"
)

var errUnreadable = say.Errorf("the node doesn't show all of its data", "无法读取该节点的全部数据")

// Libraries returns the code of a running node's function libraries, by name.
func (n *Node) Libraries(ctx context.Context) (map[string]string, error) {
	conn := n.ReaderConn()
	defer conn.Close()
	replies, err := AskAll(ctx, conn, []string{"FUNCTION", "LIST", "WITHCODE"})
	if goredis.ErrorKind(errors.Unwrap(err)) == "ERR" { // a server without functions
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	codes := map[string]string{}
	for _, library := range replies[0].Items {
		fields := library.Fields()
		codes[fields["library_name"]] = fields["library_code"]
	}
	return codes, nil
}

// ScanKeys returns the keys in all databases of a running node.
func (n *Node) ScanKeys(ctx context.Context) (keys []holdings.Key, err error) {
	conn := n.ReaderConn()
	defer conn.Close()
	replies, err := AskAll(ctx, conn, []string{"INFO", "keyspace"})
	if err != nil {
		return nil, err
	}
	for field := range view.ParseInfo(replies[0].Text) {
		db, err := strconv.Atoi(strings.TrimPrefix(field, "db"))
		if err != nil {
			continue
		}
		if keys, err = appendKeysOfDB(ctx, conn, keys, db); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

func appendKeysOfDB(ctx context.Context, conn *adminconn.Conn, keys []holdings.Key, db int) ([]holdings.Key, error) {
	selectDB := []string{"SELECT", strconv.Itoa(db)}
	for cursor := "0"; ; {
		replies, err := AskAll(ctx, conn, selectDB, []string{"SCAN", cursor, "COUNT", "1000"})
		if err != nil || len(replies[1].Items) != 2 {
			return nil, errUnreadable
		}
		for _, name := range replies[1].Items[1].Strings() {
			keys = append(keys, holdings.Key{DB: db, Name: name})
		}
		cursor = replies[1].Items[0].Text
		if cursor == "0" {
			return keys, nil
		}
	}
}

// AskAll sends commands, and fails unless the node accepts all of them in time.
func AskAll(ctx context.Context, conn *adminconn.Conn, commands ...[]string) ([]resp.Value, error) {
	ctx, cancel := context.WithTimeout(ctx, QueryTimeout)
	defer cancel()
	replies, err := conn.Do(ctx, commands...)
	if err != nil {
		return nil, err
	}
	return replies, adminconn.FirstRefusal(replies)
}
