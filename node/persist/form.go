package persist

import (
	"bufio"
	"io"
	"strconv"

	"redislab/node/data"
	"redislab/node/rdb"
	"redislab/node/resp"
	"redislab/node/store"
)

// form is the format of a snapshot. selectDB and entry run under the lock, possibly while another goroutine calls the other methods.
type form interface {
	selectDB(dst []byte, db int, sizes *[2]int) []byte
	entry(dst []byte, meta rdb.Meta, key string, o *store.Object) []byte

	begin(w io.Writer) error
	raw(p []byte) error // p was appended by selectDB and entry
	text(meta rdb.Meta, key, value string) error
	value(meta rdb.Meta, key string, o *store.Object) error
	end() error
}

// rdbForm writes an RDB file.
type rdbForm struct {
	options   rdb.Options
	aux       [][2]string
	libraries []string        // of functions
	own       *rdb.Serializer // for what is serialised under the lock
	enc       *rdb.Encoder
}

func (f *rdbForm) selectDB(dst []byte, db int, sizes *[2]int) []byte {
	dst = rdb.AppendSelectDB(dst, db)
	if sizes != nil {
		dst = rdb.AppendResizeDB(dst, uint64(sizes[0]), uint64(sizes[1]))
	}
	return dst
}

func (f *rdbForm) entry(dst []byte, meta rdb.Meta, key string, o *store.Object) []byte {
	return data.AppendEntry(dst, f.own, f.options.Version, meta, key, o)
}

func (f *rdbForm) begin(w io.Writer) error {
	f.enc = rdb.NewEncoder(w, f.options)
	if err := f.enc.Header(); err != nil {
		return err
	}
	for _, fact := range f.aux {
		if err := f.enc.Aux(fact[0], fact[1]); err != nil {
			return err
		}
	}
	return f.enc.Append(func(dst []byte, s *rdb.Serializer) []byte { return rdb.AppendFunctions(dst, s, f.libraries) })
}

func (f *rdbForm) raw(p []byte) error {
	_, err := f.enc.Write(p)
	return err
}

func (f *rdbForm) text(meta rdb.Meta, key, value string) error {
	return f.enc.Append(func(dst []byte, s *rdb.Serializer) []byte {
		return rdb.AppendString(rdb.AppendKey(dst, s, meta, rdb.TypeString, key), s, value)
	})
}

func (f *rdbForm) value(meta rdb.Meta, key string, o *store.Object) error {
	return f.enc.AppendLarge(func(dst []byte, s *rdb.Serializer) []byte {
		return data.AppendEntry(dst, s, f.options.Version, meta, key, o)
	})
}

func (f *rdbForm) end() error { return f.enc.Close() }

// commandForm writes an append-only file of commands.
type commandForm struct {
	libraries []string // of functions
	w         *bufio.Writer
	buf       []byte
}

func (f *commandForm) selectDB(dst []byte, db int, _ *[2]int) []byte {
	return resp.AppendCommand(dst, "SELECT", strconv.Itoa(db))
}

func (f *commandForm) entry(dst []byte, meta rdb.Meta, key string, o *store.Object) []byte {
	return data.AppendCommands(dst, key, o, expiry(meta))
}

func expiry(meta rdb.Meta) int64 {
	if !meta.HasExpire {
		return 0
	}
	return meta.ExpireMS
}

func (f *commandForm) begin(w io.Writer) error {
	f.w = bufio.NewWriterSize(w, 64<<10)
	for _, code := range f.libraries {
		if err := f.raw(resp.AppendCommand(nil, "FUNCTION", "LOAD", code)); err != nil {
			return err
		}
	}
	return nil
}

func (f *commandForm) raw(p []byte) error {
	_, err := f.w.Write(p)
	return err
}

func (f *commandForm) text(meta rdb.Meta, key, value string) error {
	o := store.NewText(value)
	return f.value(meta, key, &o)
}

func (f *commandForm) value(meta rdb.Meta, key string, o *store.Object) error {
	f.buf = f.entry(f.buf[:0], meta, key, o)
	err := f.raw(f.buf)
	if cap(f.buf) > sliceMost {
		f.buf = nil
	}
	return err
}

func (f *commandForm) end() error { return f.w.Flush() }
