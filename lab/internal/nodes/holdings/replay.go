package holdings

import (
	"bufio"
	"errors"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/say"
	"redislab/node/redis/aof"
	"redislab/node/redis/rdb"
)

// contentsOfFiles returns the contents of snapshots and files of commands, loaded in this order.
func contentsOfFiles(folder fs.FS, names ...string) Contents {
	return func([]Key) (Digests, error) {
		digests := Digests{}
		for _, name := range names {
			if err := digests.load(folder, name); err != nil {
				return nil, err
			}
		}
		return digests, nil
	}
}

func (d Digests) load(folder fs.FS, name string) error {
	file, err := folder.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	r := bufio.NewReader(file)
	if head, _ := r.Peek(rdb.SignatureLen); rdb.HasSignature(head) { // reading the commands reports an error
		if err := d.loadSnapshot(r); err != nil {
			return err
		}
	}
	commands, batch, log := aof.NewReader(r), new(aof.Batch), replay{Digests: d}
	for {
		err := commands.Read(batch)
		if errors.Is(err, io.EOF) || errors.Is(err, aof.ErrTruncated) { // nobody has acknowledged half a command
			return nil
		}
		if err != nil {
			return err
		}
		for argv := range batch.Commands() {
			if err := log.apply(strings.ToUpper(string(argv[0])), argv[1:]); err != nil {
				return err
			}
		}
	}
}

func (d Digests) loadSnapshot(r *bufio.Reader) error {
	_, err := rdb.Decode(r, rdb.Handler{
		Entry: func(e *rdb.Entry) error {
			d.Add(Key{e.DB, string(e.Key)}, &e.Value, e.ExpireMS)
			return nil
		},
		Function: func(code []byte) error {
			d.addLibrary(string(code))
			return nil
		},
	})
	return err
}

// replay follows the commands of an append-only file, without being a server. It knows the commands that replace or
// delete whole values. After any other command, it knows only that the key may exist.
type replay struct {
	Digests
	db int
}

func errCantFollow(command string) error {
	return say.Errorf("only a server can tell what its command %.30q does", "只有服务器才能确定其中的命令 %.30q 的效果", command)
}

func (r *replay) apply(command string, args [][]byte) (err error) {
	switch command {
	case "MULTI", "EXEC":
		return nil
	case "FLUSHALL":
		maps.DeleteFunc(r.Digests, func(k Key, _ Summary) bool { return !k.IsLibrary() })
		return nil
	case "FLUSHDB":
		maps.DeleteFunc(r.Digests, func(k Key, _ Summary) bool { return k.DB == r.db })
		return nil
	}
	if len(args) == 0 {
		return errCantFollow(command)
	}
	switch command {
	case "SELECT":
		r.db, err = strconv.Atoi(string(args[0]))
	case "DEL", "UNLINK":
		for _, name := range args {
			delete(r.Digests, r.key(name))
		}
	case "SET":
		r.set(r.key(args[0]), args[1:])
	case "MSET", "MSETNX":
		for pair := range slices.Chunk(args, 2) {
			r.set(r.key(pair[0]), pair[1:])
		}
	case "RENAME", "RENAMENX":
		moved := r.Digests[r.key(args[0])]
		delete(r.Digests, r.key(args[0]))
		r.Digests[r.key(args[len(args)-1])] = moved
	case "RESTORE", "RESTORE-ASKING":
		r.restore(r.key(args[0]), args[1:])
	case "PEXPIREAT", "PERSIST":
		r.expire(r.key(args[0]), args[1:])
	case "FUNCTION":
		err = r.changeLibraries(strings.ToUpper(string(args[0])), string(args[len(args)-1]))
	default:
		err = r.forgetWrittenValues(command, args)
	}
	return err
}

func (r *replay) key(name []byte) Key { return Key{r.db, string(name)} }

// set takes the arguments of SET after the key. A server logs every expiry as PXAT.
func (r *replay) set(key Key, args [][]byte) {
	var expiresAt int64
	for i := 1; i < len(args); i++ {
		switch strings.ToUpper(string(args[i])) {
		case "KEEPTTL":
			expiresAt = r.Digests[key].expiresAt
		case "PXAT":
			expiresAt = numberAt(args, i+1)
		}
	}
	if len(args) > 0 {
		r.Add(key, &rdb.Value{Type: rdb.TypeString, Str: args[0]}, expiresAt)
	}
}

// restore takes the arguments of RESTORE after the key. A server logs the expiry with ABSTTL.
func (r *replay) restore(key Key, args [][]byte) {
	r.Digests[key] = Summary{}
	if len(args) < 2 {
		return
	}
	if value, err := rdb.DecodeDump(args[1]); err == nil {
		r.Add(key, value, numberAt(args, 0))
	}
}

// expire takes the arguments after the key. Without any, the key stays.
func (r *replay) expire(key Key, args [][]byte) {
	if s, ok := r.Digests[key]; ok {
		s.expiresAt = numberAt(args, 0)
		r.Digests[key] = s
	}
}

// numberAt returns 0 if there is no such number.
func numberAt(args [][]byte, i int) int64 {
	if i >= len(args) {
		return 0
	}
	n, _ := strconv.ParseInt(string(args[i]), 10, 64)
	return n
}

func (r *replay) changeLibraries(subcommand, lastArg string) error {
	switch subcommand {
	case "LOAD":
		r.addLibrary(lastArg)
	case "DELETE":
		delete(r.Digests, Key{libraryDB, lastArg})
	case "FLUSH":
		maps.DeleteFunc(r.Digests, func(k Key, _ Summary) bool { return k.IsLibrary() })
	default:
		return errCantFollow("FUNCTION " + subcommand)
	}
	return nil
}

// forgetWrittenValues makes the values and expiries of a command's keys unknown.
func (r *replay) forgetWrittenValues(command string, args [][]byte) error {
	written := args[:1]
	switch command {
	case "LMOVE", "RPOPLPUSH", "SMOVE":
		written = args[:min(2, len(args))]
	case "BITOP", "XGROUP":
		written = args[1:min(2, len(args))]
	case "COPY", "MOVE", "SWAPDB", "SORT", "GEORADIUS", "GEORADIUSBYMEMBER", "MSETEX", "EVAL", "EVALSHA":
		return errCantFollow(command)
	}
	for _, name := range written {
		r.Digests[r.key(name)] = Summary{}
	}
	return nil
}
