package debugcmd

import (
	"fmt"
	"iter"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/internal/part/core"
)

// Redis prints the structure of a value to standard output. This server writes it to the log, which goes there
// too unless `logfile` is set.

const (
	maxPrintedLines = 1000 // lines in the log for one value
	maxPrintedBytes = 100  // bytes of an element in one line
)

// encodingDump collects the lines that describe a value.
type encodingDump struct {
	lines        []string
	omittedLines int // number of lines beyond maxPrintedLines
}

func (s *encodingDump) add(format string, args ...any) {
	if len(s.lines) == maxPrintedLines {
		s.omittedLines++
		return
	}
	s.lines = append(s.lines, fmt.Sprintf(format, args...))
}

func (s *encodingDump) addElement(i int, b []byte) {
	if len(b) > maxPrintedBytes {
		s.add("    %d: %q and %d bytes more", i, b[:maxPrintedBytes], len(b)-maxPrintedBytes)
		return
	}
	s.add("    %d: %q", i, b)
}

// addElements describes the listpack of a list or a set.
func (s *encodingDump) addElements(key []byte, v store.Value, all iter.Seq[[]byte]) {
	s.add("listpack of %q: %d elements, %d bytes of memory", key, v.Len(), v.Size())
	i := 0
	for element := range all {
		s.addElement(i, element)
		i++
	}
}

func (dbg *Handler) logEncoding(s *encodingDump) {
	for _, line := range s.lines {
		dbg.Warnf("%s", line)
	}
	if s.omittedLines > 0 {
		dbg.Warnf("and %d lines more", s.omittedLines)
	}
}

func (dbg *Handler) debugListpack(ctx *command.Ctx, o *store.Object) {
	if o.Encoding() != "listpack" && o.Encoding() != "listpackex" {
		ctx.Error("ERR Not a listpack encoded object.")
		return
	}
	dbg.logEncoding(describeListpack(ctx.Argv[2], o))
	ctx.Simple("Listpack structure printed on stdout")
}

func describeListpack(key []byte, o *store.Object) *encodingDump {
	s := new(encodingDump)
	switch v := o.Value().(type) {
	case *store.Hash:
		s.add("listpack of %q: %d fields with their values, %d bytes of memory", key, v.Len(), v.Size())
		i := 0
		for field, value := range v.All() {
			s.addElement(i, field)
			s.addElement(i+1, value)
			i += 2
		}
	case *store.List:
		s.addElements(key, v, v.All())
	case *store.Set:
		s.addElements(key, v, v.All())
	case *store.ZSet:
		s.add("listpack of %q: %d members with their scores, %d bytes of memory", key, v.Len(), v.Size())
		i := 0
		for member, score := range v.All() {
			s.addElement(i, member)
			s.add("    %d: %v", i+1, score)
			i += 2
		}
	}
	return s
}

func (dbg *Handler) debugQuicklist(ctx *command.Ctx, o *store.Object) {
	list, ok := o.Value().(*store.List)
	if !ok || list.Encoding() != "quicklist" {
		ctx.Error("ERR Not a quicklist encoded object.")
		return
	}
	dbg.logEncoding(describeQuicklist(ctx.Argv[2], list, len(ctx.Argv) == 4 && core.ParseLeadingInt(ctx.Argv[3]) != 0))
	ctx.Simple("Quicklist structure printed on stdout")
}

// describeQuicklist describes the nodes of a list and, if full is set, the elements in them.
func describeQuicklist(key []byte, list *store.List, full bool) *encodingDump {
	s := new(encodingDump)
	s.add("quicklist of %q: %d elements, %d bytes of memory", key, list.Len(), list.Size())
	node := 0
	for chunk := range list.Chunks() {
		form := "raw"
		if chunk.Compressed() {
			form = "compressed"
		}
		s.add("  node %d: %d elements, listpack of %d bytes, %s", node, chunk.Len(), chunk.ListpackSize(), form)
		node++
		if !full {
			continue
		}
		i := 0
		for element := range chunk.All() {
			s.addElement(i, element)
			i++
		}
	}
	return s
}
