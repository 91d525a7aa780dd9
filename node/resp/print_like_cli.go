package resp

import (
	"fmt"
	"strconv"
	"strings"
)

// String returns the value as redis-cli prints it on a terminal, without the final line end:
//
//  1. "a string"
//  2. (integer) 7
//  3. (nil)
func (v Value) String() string {
	var b strings.Builder
	v.print(&b, "")
	return b.String()
}

func (v Value) print(b *strings.Builder, indent string) {
	switch {
	case v.Null:
		b.WriteString("(nil)")
	case v.Kind == BulkString:
		b.WriteString(Quote(v.Text))
	case v.Kind == Array || v.Kind == Map || v.Kind == Set || v.Kind == Push:
		v.printItems(b, indent)
	default:
		b.WriteString(scalarLabel(v.Kind) + v.scalarText())
	}
}

// scalarLabel returns the label that stands before a scalar.
func scalarLabel(k Kind) string {
	switch k {
	case SimpleError, BulkError:
		return "(error) "
	case Integer:
		return "(integer) "
	case Double:
		return "(double) "
	}
	return ""
}

func (v Value) printItems(b *strings.Builder, indent string) {
	name, mark, step := "array", ")", 1
	switch v.Kind {
	case Map:
		name, mark, step = "hash", "#", 2
	case Set:
		name, mark = "set", "~"
	case Push:
		name = "push"
	}
	count := len(v.Items) / step
	if count == 0 {
		b.WriteString("(empty " + name + ")")
		return
	}
	digits := len(strconv.Itoa(count))
	inner := indent + strings.Repeat(" ", digits+2)
	for i := 0; i < len(v.Items); i += step {
		if i > 0 { // the first one continues the current line
			b.WriteString("\n" + indent)
		}
		fmt.Fprintf(b, "%*d%s ", digits, i/step+1, mark)
		v.Items[i].print(b, inner)
		if step == 1 {
			continue
		}
		b.WriteString(" => ")
		if v.Items[i+1].isList() {
			b.WriteString("\n" + inner)
		}
		v.Items[i+1].print(b, inner)
	}
}

// isList reports whether redis-cli begins a new line for the value of a map. It does so if the value, or an item that is printed right
// after its mark, has several items. The keys of maps do not count.
func (v Value) isList() bool {
	if v.Kind == Map {
		return len(v.Items) > 2 || len(v.Items) == 2 && v.Items[1].isList()
	}
	return len(v.Items) > 1 || len(v.Items) == 1 && v.Items[0].isList()
}

// Raw returns only the value's text, as redis-cli --raw prints it, without the final line end.
func (v Value) Raw() string {
	switch v.Kind {
	case Map:
		pairs := make([]string, 0, len(v.Items)/2)
		for i := 0; i+1 < len(v.Items); i += 2 {
			pairs = append(pairs, v.Items[i].Raw()+" "+v.Items[i+1].Raw())
		}
		return strings.Join(pairs, "\n")
	case Array, Set, Push:
		return strings.Join(v.Strings(), "\n")
	}
	return v.scalarText()
}
