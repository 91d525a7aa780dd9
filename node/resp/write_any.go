package resp

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Any writes a Go value as the reply that fits: nil, a bool, an int, an int64, a float64, a string, a []byte, an error, and slices and maps
// of them. An error without a code gets "ERR", and so does a value of any other type.
func (w *Writer) Any(v any) {
	switch v := v.(type) {
	case nil:
		w.Null()
	case bool:
		w.Bool(v)
	case int:
		w.Int(int64(v))
	case int64:
		w.Int(v)
	case float64:
		w.Double(v)
	case string:
		w.BulkString(v)
	case []byte:
		w.Bulk(v)
	case error:
		w.Error(withErrorCode(v.Error()))
	case []string:
		writeAll(w, v)
	case []any:
		writeAll(w, v)
	case map[string]string:
		writeMap(w, v)
	case map[string]any:
		writeMap(w, v)
	default:
		w.Error(fmt.Sprintf("ERR a reply cannot be of type %T", v))
	}
}

func writeAll[T any](w *Writer, list []T) {
	w.Array(len(list))
	for _, item := range list {
		w.Any(item)
	}
}

func writeMap[T any](w *Writer, m map[string]T) {
	w.Map(len(m))
	for _, name := range slices.Sorted(maps.Keys(m)) {
		w.BulkString(name)
		w.Any(m[name])
	}
}

// withErrorCode puts ERR before a text that begins with no code, such as WRONGTYPE.
func withErrorCode(text string) string {
	if code, _, _ := strings.Cut(text, " "); code != "" && code == strings.ToUpper(code) {
		return text
	}
	return "ERR " + text
}
