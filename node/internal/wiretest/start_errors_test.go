package wiretest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"redislab/node"
	"redislab/node/base/syserr"
	"redislab/node/io/host"
	"redislab/node/testkit/testset"
)

// listenRefusingNet is the network of a machine that lets nobody listen.
type listenRefusingNet struct {
	host.SystemNet
	why syscall.Errno
}

func (r *listenRefusingNet) Listen(network, addr string) (net.Listener, error) {
	return nil, &net.OpError{Op: "listen", Net: network, Err: os.NewSyscallError("bind", r.why)}
}

// TestStartErrors fails to start for what the system refuses. The text says it in the system's words, and what to do.
func TestStartErrors(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	_, port, _ := net.SplitHostPort(busy.Addr().String())
	const manifest = "appendonlydir/appendonly.aof.manifest"
	for _, x := range []struct {
		name   string
		args   string
		folder string // is made, so that it is there instead of a file
		file   string // with content behind a colon
		net    node.Net
		want   string // DIR is the node's folder, PORT the one that is taken
		errno  error
		early  bool // before there is a log
	}{
		{name: "port taken", args: "--port " + port, errno: syscall.EADDRINUSE,
			want: "Failed listening on port PORT (TCP), aborting: Address already in use"},
		{name: "address not available", args: "--port 6379", net: &listenRefusingNet{why: syscall.EADDRNOTAVAIL}, errno: syscall.EADDRNOTAVAIL,
			want: "Failed listening on port 6379 (TCP), aborting: Cannot assign requested address. This machine does not have the address 127.0.0.1: change `bind`"},
		{name: "port not permitted", args: "--port 80", net: &listenRefusingNet{why: syscall.EACCES}, errno: syscall.EACCES,
			want: "Failed listening on port 80 (TCP), aborting: Permission denied. Ports below 1024 are for root: choose another one"},
		{name: "no configuration file", early: true, args: "DIR/no.conf", errno: syscall.ENOENT,
			want: "Fatal error, can't open config file 'DIR/no.conf': No such file or directory"},
		{name: "configuration file is a folder", early: true, args: "DIR/x.conf", folder: "x.conf", errno: syscall.EISDIR,
			want: "Fatal error, can't open config file 'DIR/x.conf': Is a directory"},
		{name: "no dir", early: true, args: "--dir DIR/no", errno: syscall.ENOENT,
			want: "Can't chdir to 'DIR/no': No such file or directory. Create the folder or change `dir`"},
		{name: "dir is a file", early: true, args: "--dir DIR/x", file: "x:", errno: syscall.ENOTDIR,
			want: "Can't chdir to 'DIR/x': Not a directory. Create the folder or change `dir`"},
		{name: "Unix socket is a folder", args: "--unixsocket DIR/x", folder: "x", errno: syscall.EADDRINUSE,
			want: "Failed opening Unix socket: bind: Address already in use. Check `unixsocket`: DIR/x"},
		{name: "Unix socket in no folder", args: "--unixsocket DIR/no/x", errno: syscall.ENOENT,
			want: "Failed opening Unix socket: bind: No such file or directory. Check `unixsocket`: DIR/no/x"},
		{name: "Unix socket too long", args: "--unixsocket /" + strings.Repeat("x", 150),
			want: fmt.Sprint(
				"Failed opening Unix socket: unix socket path too long (151), must be under ",
				len(syscall.RawSockaddrUnix{}.Path),
				". Check `unixsocket`: /",
				strings.Repeat("x", 150),
			)},
		{name: "no ACL file", args: "--aclfile DIR/no.acl", errno: syscall.ENOENT,
			want: "Aborting Redis startup because of ACL errors: Error loading ACLs, opening file 'DIR/no.acl': No such file or directory. Create the file, which may be empty, or leave out `aclfile`"},
		{name: "ACL file is a folder", args: "--aclfile DIR/x", folder: "x", errno: syscall.EISDIR,
			want: "Aborting Redis startup because of ACL errors: Error loading ACLs, opening file 'DIR/x': Is a directory"},
		{name: "log in no folder", early: true, args: "--logfile DIR/no/x.log", errno: syscall.ENOENT,
			want: "Can't open the log file: No such file or directory. Check `logfile`: DIR/no/x.log"},
		{name: "log is a folder", early: true, args: "--logfile DIR/x", folder: "x", errno: syscall.EISDIR,
			want: "Can't open the log file: Is a directory. Check `logfile`: DIR/x"},
		{name: "dump is a folder", folder: "dump.rdb", errno: syscall.EISDIR,
			want: "Fatal error loading the DB: Is a directory. Exiting. The server must be able to read DIR/dump.rdb"},
		{name: "dump is none", file: "dump.rdb:hello world",
			want: "Error loading the RDB file DIR/dump.rdb: rdb: at byte 9: Wrong signature trying to load DB from file: it begins with \"hello\". The file was left as it is: check it with redis-check-rdb, restore it from a backup, or move it away to start empty"},
		{name: "dump is cut", file: "dump.rdb:REDIS0010",
			want: "Error loading the RDB file DIR/dump.rdb: rdb: at byte 9: short read, the data ends too early. The file was left as it is: check it with redis-check-rdb, restore it from a backup, or move it away to start empty"},
		{name: "log folder is a file", args: "--appendonly yes", file: "appendonlydir:", errno: syscall.ENOTDIR,
			want: "Can't open or create append-only dir appendonlydir: Not a directory"},
		{name: "manifest is a folder", args: "--appendonly yes", folder: manifest, errno: syscall.EISDIR,
			want: "Fatal error: can't open the AOF manifest file appendonlydir/appendonly.aof.manifest for reading: Is a directory"},
		{name: "log file is missing", args: "--appendonly yes", file: manifest + ":file x.aof seq 1 type i\n", errno: syscall.ENOENT,
			want: "Unable to obtain the AOF file x.aof length. stat: No such file or directory. The manifest in DIR/appendonlydir names this file: restore it from a backup"},
		{name: "nodes.conf is a folder", args: "--cluster-enabled yes", folder: "nodes.conf", errno: syscall.EISDIR,
			want: "Can't open nodes.conf in order to acquire a lock: Is a directory"},
		{name: "no certificate", args: "--tls-port 1 --tls-ca-cert-file DIR/no.ca --tls-cert-file DIR/no.crt --tls-key-file DIR/no.key", errno: syscall.ENOENT,
			want: "Failed to configure TLS: Failed to load certificate: DIR/no.crt: error:80000002:system library::No such file or directory"},
		{name: "no sentinel.conf", early: true, args: "DIR/no.conf --sentinel", errno: syscall.ENOENT,
			want: "Fatal error, can't open config file 'DIR/no.conf': No such file or directory"},
	} {
		t.Run(x.name, func(t *testing.T) {
			dir := testset.SocketDir(t)
			if x.folder != "" {
				err = os.MkdirAll(filepath.Join(dir, x.folder), 0o755)
			}
			if name, text, ok := strings.Cut(x.file, ":"); ok {
				path := filepath.Join(dir, name)
				err = errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(text), 0o644))
			}
			if err != nil {
				t.Fatal(err)
			}
			args := strings.Fields(strings.ReplaceAll(x.args, "DIR", dir))
			args = append(args, "--bind", "127.0.0.1")
			if !strings.Contains(x.args, "--dir") {
				args = append(args, "--dir", dir)
			}
			if !strings.Contains(x.args, "port") {
				args = append(args, "--port", "0")
			}
			var log bytes.Buffer
			n, err := node.Start(context.Background(), node.Config{Args: args, Net: x.net, AnyPort: true, Logger: slog.New(slog.NewTextHandler(&log, nil))})
			if err == nil {
				n.Kill()
				t.Fatal("it starts")
			}
			if got := strings.NewReplacer(dir, "DIR", port, "PORT").Replace(err.Error()); got != x.want {
				t.Errorf("%s\nwant %s", got, x.want)
			}
			if x.errno != nil && !errors.Is(err, x.errno) {
				t.Errorf("%v is not %v", err, x.errno)
			}
			if x.errno != nil && !x.early && !strings.Contains(log.String(), syserr.Text(x.errno)) {
				t.Errorf("the log does not say %q:\n%s", syserr.Text(x.errno), &log) // a daemon has nothing else
			}
		})
	}
}
