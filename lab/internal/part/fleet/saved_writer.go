package fleet

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"slices"
	"strings"
	"syscall"

	"redislab/lab/backend"
	"redislab/lab/say"
	"redislab/node/base/syserr"
	"redislab/node/redis/rdb"
)

// withServerNames adds to the error of a node's start which server has saved the nodes, if that is another one.
func (s SavedNodes) withServerNames(err error, can backend.Capabilities) error {
	writer, reader := s.writer(), can.Server
	if !can.RealRedis {
		reader = can.Version.Product() + " " + can.Version.Release()
	}
	if writer == "" || writer == reader || isOutsideCause(err) {
		return err
	}
	name := say.Text{En: cmp.Or(reader, "this server"), Zh: cmp.Or(reader, "当前的服务器")}
	return say.Errorf("%s saved these nodes, and %s could not start them. Run the lab with %s again.\n%w",
		"这些节点由 %s 保存，%s 无法启动它们。请改用 %s 运行实验环境。\n%w", writer, name, writer, err)
}

// isOutsideCause reports whether a start would have failed with any server.
func isOutsideCause(err error) bool {
	isPortTaken := syserr.Is(err, syscall.EADDRINUSE) || strings.Contains(err.Error(), "Address already in use") // Redis's
	return isPortTaken || errors.Is(err, context.Canceled) || errors.Is(err, context.DeadlineExceeded)
}

// writer returns the server that has written the running nodes' snapshots, such as "Valkey 9.1.0"; "" if there is none.
func (s SavedNodes) writer() string {
	var files [][]byte
	for _, id := range slices.Sorted(maps.Keys(s)) {
		switch n := s[id]; {
		case n.Image != nil:
			files = append(files, n.Image.Data)
		case n.IsRunning():
			files = append(files, n.DiskFiles["dump.rdb"]) // an append-only file's base may be older
			files = slices.AppendSeq(files, maps.Values(n.DiskFiles))
		}
	}
	for _, file := range files {
		name := snapshotWriter(file)
		if name != "" {
			return name
		}
	}
	return ""
}

// snapshotWriter returns the server that an RDB file names in its first field; "" for any other file.
func snapshotWriter(file []byte) (server string) {
	readFirst := func(field, release []byte) error {
		switch string(field) {
		case "redis-ver":
			server = "Redis " + string(release)
		case "valkey-ver":
			server = "Valkey " + string(release)
		}
		return io.EOF // ends the decoding
	}
	_, _ = rdb.Decode(bytes.NewReader(file), rdb.Handler{Aux: readFirst, Newest: rdb.AnyVersion})
	return server
}
