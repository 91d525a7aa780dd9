package cli

import (
	"strconv"
	"strings"

	"redislab/node/client/dialog"
	"redislab/node/resp"
)

// outputFormat is how replies are printed.
type outputFormat int

const (
	formatStandard outputFormat = iota
	formatRaw
	formatCSV
)

// formatFor returns what is printed for the reply to a command.
func (o *options) formatFor(args []string, v resp.Value) string {
	if dialog.IsText(args) {
		return string(appendRaw(nil, v, o.delimiter))
	}
	return o.formatReply(v)
}

// formatReply returns a reply in the chosen format, with a line end.
func (o *options) formatReply(v resp.Value) string {
	switch o.format {
	case formatRaw:
		return string(append(appendRaw(nil, v, o.delimiter), '\n'))
	case formatCSV:
		return string(append(appendCSV(nil, v), '\n'))
	}
	return v.String() + "\n"
}

// formatPush is formatReply for a push message. Those of CLIENT TRACKING have a short form.
func (o *options) formatPush(v resp.Value) string {
	if o.format != formatStandard || len(v.Items) != 2 || v.Items[0].Text != "invalidate" || !v.Items[1].Is(resp.Array) {
		return o.formatReply(v)
	}
	return "-> invalidate: '" + strings.Join(v.Items[1].Strings(), "', '") + "'\n"
}

// appendRaw differs from resp.Value.Raw in the delimiter, and in the line end that redis-cli puts after each error.
func appendRaw(dst []byte, v resp.Value, delimiter string) []byte {
	if v.Err() != nil {
		return append(append(dst, v.Text...), '\n')
	}
	if len(v.Items) == 0 {
		return append(dst, v.Raw()...)
	}
	for i, item := range v.Items {
		if v.Kind == resp.Map && i%2 == 1 {
			dst = append(dst, ' ')
		} else if i > 0 {
			dst = append(dst, delimiter...)
		}
		dst = appendRaw(dst, item, delimiter)
	}
	return dst
}

func appendCSV(dst []byte, v resp.Value) []byte {
	if v.Null {
		return append(dst, "NULL"...)
	}
	switch v.Kind {
	case resp.SimpleError, resp.BulkError:
		return resp.AppendQuoted(append(dst, "ERROR,"...), v.Text)
	case resp.SimpleString, resp.BulkString, resp.VerbatimString:
		return resp.AppendQuoted(dst, v.Raw())
	case resp.Boolean:
		return strconv.AppendBool(dst, v.Int != 0)
	case resp.Integer, resp.Double, resp.BigNumber:
		return append(dst, v.Raw()...)
	}
	for i, item := range v.Items {
		if i > 0 {
			dst = append(dst, ',')
		}
		dst = appendCSV(dst, item)
	}
	return dst
}
