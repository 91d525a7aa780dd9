package mirror

import (
	"encoding/gob"
	"errors"
	"io"
	"io/fs"
	"net"
	"os"
	"time"
)

// wireReply is a reply on its way.
type wireReply struct {
	Reply   reply
	Error   string
	Missing bool // the error is fs.ErrNotExist
}

// Serve is the other end of a [Mirror]. It accepts one connection, and carries out its requests in dir until it ends.
func Serve(l net.Listener, dir string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	conn, err := l.Accept()
	l.Close()
	if err != nil {
		return err
	}
	defer conn.Close()
	for in, out := gob.NewDecoder(conn), gob.NewEncoder(conn); ; {
		var r request
		if err := in.Decode(&r); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		var a wireReply
		if a.Reply, err = (localFolder{root}).handleRequest(r); err != nil {
			a.Error, a.Missing = err.Error(), errors.Is(err, fs.ErrNotExist)
		}
		if err := out.Encode(a); err != nil {
			return err
		}
	}
}

// requestTimeout is how long one request may take.
const requestTimeout = time.Minute

// remoteRequestFunc returns a function that has [Serve] carry out a request.
func remoteRequestFunc(conn net.Conn) func(request) (reply, error) {
	in, out := gob.NewDecoder(conn), gob.NewEncoder(conn)
	return func(r request) (reply, error) {
		var a wireReply
		err := conn.SetDeadline(time.Now().Add(requestTimeout))
		if err == nil {
			err = out.Encode(r)
		}
		if err == nil {
			err = in.Decode(&a)
		}
		switch {
		case err != nil:
			conn.Close() // a late answer would be taken for that of the next request
		case a.Missing:
			err = fs.ErrNotExist
		case a.Error != "":
			err = errors.New(a.Error)
		}
		return a.Reply, err
	}
}
