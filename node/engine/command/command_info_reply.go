package command

import (
	"cmp"
	"math/bits"

	"redislab/node/redis/version"
	"redislab/node/resp"
)

// writeInfo writes a command's row of COMMAND and COMMAND INFO.
func writeInfo(w *resp.Writer, s *Spec, v version.Version) {
	w.Array(10)
	w.BulkString(s.FullName())
	w.Int(int64(s.Arity))
	names := flagNames
	if v.Behaves(version.Valkey81) {
		names[bits.TrailingZeros32(uint32(SkipSlowlog))] = "skip_commandlog"
	}
	writeFlags(w, uint32(s.Flags), names[:])
	w.Int(int64(s.FirstKey))
	w.Int(int64(s.LastKey))
	w.Int(int64(s.Step))
	w.Set(len(s.ACL))
	for _, category := range s.ACL {
		w.Simple("@" + category)
	}
	w.StringSet(s.Tips)
	w.Set(len(s.KeySpecs))
	notes := s.doc().keyNotes
	for i := range s.KeySpecs {
		note := ""
		if i < len(notes) && (s.Name != "hgetex" || !v.IsValkey()) { // only Redis has a note on HGETEX
			note = notes[i]
		}
		writeKeySpec(w, &s.KeySpecs[i], note)
	}
	if s.IsContainer() {
		w.Array(len(s.Subs))
	} else {
		w.Set(0) // Redis 7.0 sends an empty set here, and an array when there are sub-commands
	}
	for _, sub := range s.Subs {
		writeInfo(w, sub, v)
	}
}

// writeFlags writes the names of the flags that are set. Flags without a name are left out.
func writeFlags(w *resp.Writer, flags uint32, names []string) {
	n := 0
	for i := range names {
		if flags&(1<<i) != 0 {
			n++
		}
	}
	w.Set(n)
	for i, name := range names {
		if flags&(1<<i) != 0 {
			w.Simple(name)
		}
	}
}

func writeKeySpec(w *resp.Writer, k *KeySpec, note string) {
	fields := 3
	if note != "" {
		fields++
	}
	w.Map(fields)
	if note != "" {
		w.StringField("notes", note)
	}
	w.BulkString("flags")
	writeFlags(w, uint32(k.Flags), keyFlagNames[:])
	w.BulkString("begin_search")
	switch b := &k.Begin; b.Kind {
	case AtIndex:
		writeKeySearch(w, "index", intField{"index", b.Index})
	case AfterKeyword:
		w.Map(2)
		w.StringField("type", "keyword")
		w.BulkString("spec")
		w.Map(2)
		w.StringField("keyword", b.Keyword)
		w.IntField("startfrom", int64(b.StartFrom))
	default:
		writeKeySearch(w, "unknown")
	}
	w.BulkString("find_keys")
	switch f := &k.Find; f.Kind {
	case Range:
		writeKeySearch(w, "range", intField{"lastkey", f.LastKey}, intField{"keystep", f.KeyStep}, intField{"limit", f.Limit})
	case KeyNum:
		writeKeySearch(w, "keynum", intField{"keynumidx", f.NumIndex}, intField{"firstkey", f.FirstKey}, intField{"keystep", f.KeyStep})
	default:
		writeKeySearch(w, "unknown")
	}
}

type intField struct {
	name  string
	value int
}

func writeKeySearch(w *resp.Writer, kind string, fields ...intField) {
	w.Map(2)
	w.StringField("type", kind)
	w.BulkString("spec")
	w.Map(len(fields))
	for _, f := range fields {
		w.IntField(f.name, int64(f.value))
	}
}

// writeDocs writes a command's entry of COMMAND DOCS.
func writeDocs(w *resp.Writer, s *Spec, v version.Version) {
	mark, n := w.Defer(), 0
	own := s.doc()
	for _, f := range [...][2]string{
		{"summary", own.summary}, {"since", s.Since}, {"group", s.Group},
		{"complexity", own.complexity(s.Complexity)},
	} {
		n += writeOptionalPair(w, f[0], f[1])
	}
	if len(s.DocFlags) != 0 {
		n++
		w.BulkString("doc_flags")
		w.Set(len(s.DocFlags))
		for _, f := range s.DocFlags {
			w.Simple(f)
		}
	}
	n += writeOptionalPair(w, "deprecated_since", s.Deprecated)
	if s.Deprecated != "" {
		n += writeOptionalPair(w, "replaced_by", own.replacedBy)
	}
	if len(s.History) != 0 {
		n++
		w.BulkString("history")
		w.Set(len(s.History))
		for i, change := range own.changeNotes(s.History) {
			w.Array(2)
			w.BulkString(s.History[i])
			w.BulkString(change)
		}
	}
	if len(s.Args) != 0 {
		n++
		w.BulkString("arguments")
		writeArgs(w, s.Args, v)
	}
	if len(s.Subs) != 0 {
		n++
		w.BulkString("subcommands")
		w.Map(len(s.Subs))
		for _, sub := range s.Subs {
			w.BulkString(sub.FullName())
			writeDocs(w, sub, v)
		}
	}
	w.PutMap(mark, n)
}

func writeOptionalPair(w *resp.Writer, name, value string) int {
	if value == "" {
		return 0
	}
	w.StringField(name, value)
	return 1
}

func writeArgs(w *resp.Writer, args []Arg, v version.Version) {
	w.Array(len(args))
	for i := range args {
		writeArg(w, &args[i], v)
	}
}

func writeArg(w *resp.Writer, a *Arg, v version.Version) {
	mark, n := w.Defer(), 2
	w.StringField("name", a.Name)
	w.StringField("type", a.Type.String())
	if v.Behaves(version.Redis72) && len(a.Args) == 0 {
		n++
		w.StringField("display_text", cmp.Or(a.Display, a.Name))
	}
	if a.Key != 0 {
		n++
		w.IntField("key_spec_index", int64(a.Key-1))
	}
	if a.Token != "" || a.Name == "empty_string" || a.Name == "empty-string" { // MIGRATE's "" is a token
		n++
		w.StringField("token", a.Token)
	}
	if a.Name == "comparison-value" { // the only argument with a summary, in Valkey's SET
		n += writeOptionalPair(w, "summary", "Sets the key only if it has this value.")
	}
	n += writeOptionalPair(w, "since", a.Since)
	n += writeOptionalPair(w, "deprecated_since", a.Deprecated)
	if a.Flags != 0 {
		n++
		w.BulkString("flags")
		writeFlags(w, uint32(a.Flags), argFlagNames[:])
	}
	if len(a.Args) != 0 {
		n++
		w.BulkString("arguments")
		writeArgs(w, a.Args, v)
	}
	w.PutMap(mark, n)
}
