package persist

import (
	"bufio"
	"io"
	"strconv"

	"redislab/node/engine/data"
	"redislab/node/engine/store"
	"redislab/node/redis/rdb"
	"redislab/node/resp"
)

// snapshotFormat is the format of a snapshot. selectDB and entry run under the lock, possibly while another goroutine calls the other methods.
type snapshotFormat interface {
	selectDB(dst []byte, db int, sizes *[2]int) []byte
	entry(dst []byte, meta rdb.Meta, key string, o *store.Object) []byte

	begin(w io.Writer) error
	raw(p []byte) error // p was appended by selectDB and entry
	text(meta rdb.Meta, key, value string) error
	value(meta rdb.Meta, key string, o *store.Object) error
	end() error
}

// rdbFormat writes an RDB file.
type rdbFormat struct {
	options          rdb.Options
	aux              [][2]string
	libraries        []string // of functions
	imports          []rdb.SlotImport
	lockedSerializer *rdb.Serializer // for what is serialised under the lock
	enc              *rdb.Encoder
}

func (f *rdbFormat) selectDB(dst []byte, db int, sizes *[2]int) []byte {
	dst = rdb.AppendSelectDB(dst, db)
	if sizes != nil {
		dst = rdb.AppendResizeDB(dst, uint64(sizes[0]), uint64(sizes[1]))
	}
	return dst
}

func (f *rdbFormat) entry(dst []byte, meta rdb.Meta, key string, o *store.Object) []byte {
	return data.AppendEntry(dst, f.lockedSerializer, f.options.Version, meta, key, o)
}

func (f *rdbFormat) begin(w io.Writer) error {
	f.enc = rdb.NewEncoder(w, f.options)
	if err := f.enc.Header(); err != nil {
		return err
	}
	for _, fact := range f.aux {
		if err := f.enc.Aux(fact[0], fact[1]); err != nil {
			return err
		}
	}
	return f.enc.Append(func(dst []byte, s *rdb.Serializer) []byte {
		dst = rdb.AppendFunctions(dst, s, f.libraries)
		for _, job := range f.imports {
			if f.options.Version == rdb.Version80 {
				dst = rdb.AppendSlotImport(dst, s, job)
			}
		}
		return dst
	})
}

func (f *rdbFormat) raw(p []byte) error {
	_, err := f.enc.Write(p)
	return err
}

func (f *rdbFormat) text(meta rdb.Meta, key, value string) error {
	return f.enc.Append(func(dst []byte, s *rdb.Serializer) []byte {
		return rdb.AppendString(rdb.AppendKey(dst, s, meta, rdb.TypeString, key), s, value)
	})
}

func (f *rdbFormat) value(meta rdb.Meta, key string, o *store.Object) error {
	return f.enc.AppendLarge(func(dst []byte, s *rdb.Serializer) []byte {
		return data.AppendEntry(dst, s, f.options.Version, meta, key, o)
	})
}

func (f *rdbFormat) end() error { return f.enc.Close() }

// commandFormat writes an append-only file of commands.
type commandFormat struct {
	libraries []string // of functions
	w         *bufio.Writer
	buf       []byte
}

func (f *commandFormat) selectDB(dst []byte, db int, _ *[2]int) []byte {
	return resp.AppendCommand(dst, "SELECT", strconv.Itoa(db))
}

func (f *commandFormat) entry(dst []byte, meta rdb.Meta, key string, o *store.Object) []byte {
	return data.AppendCommands(dst, key, o, expiryMillis(meta))
}

func expiryMillis(meta rdb.Meta) int64 {
	if !meta.HasExpire {
		return 0
	}
	return meta.ExpireMS
}

func (f *commandFormat) begin(w io.Writer) error {
	f.w = bufio.NewWriterSize(w, 64<<10)
	for _, code := range f.libraries {
		if err := f.raw(resp.AppendCommand(nil, "FUNCTION", "LOAD", code)); err != nil {
			return err
		}
	}
	return nil
}

func (f *commandFormat) raw(p []byte) error {
	_, err := f.w.Write(p)
	return err
}

func (f *commandFormat) text(meta rdb.Meta, key, value string) error {
	o := store.NewText(value)
	return f.value(meta, key, &o)
}

func (f *commandFormat) value(meta rdb.Meta, key string, o *store.Object) error {
	f.buf = f.entry(f.buf[:0], meta, key, o)
	err := f.raw(f.buf)
	if cap(f.buf) > maxRetainedBatch {
		f.buf = nil
	}
	return err
}

func (f *commandFormat) end() error { return f.w.Flush() }
