package reading

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/csv"
	"encoding/json"
	"io"
	"regexp"
	"slices"
	"strings"
)

const maxJSONBytes = 256 << 20 // of a document, which is read into memory

var (
	jsonStartPattern = regexp.MustCompile(`^\x{feff}?\s*(\[\s*[{"]|\{\s*\n|\{"[^\n]*$)`)
	messageField     = regexp.MustCompile(`(?i)^(.*[.@_])?(message|msg|log|line|textPayload|body|content)$`)
	labelField       = regexp.MustCompile(`(?i)^(.*[.@_])?(?:(pod(?:.?name)?)|(log.?stream(?:.?name)?|` +
		`container(?:.?name)?)|(host(?:.?name)?|instance))$`)
)

// record is a message in the export of a log collector.
type record struct {
	text string
	line int
	origin
}

// origin is the value of a field that names a node. A pod outranks a container, which outranks a host.
type origin struct {
	name string
	rank int
}

func (o origin) with(field, value string) origin {
	if m := labelField.FindStringSubmatch(field); m != nil && value != "" {
		return o.or(origin{value, 3 - slices.IndexFunc(m[2:], func(group string) bool { return group != "" })})
	}
	return o
}

func (o origin) or(other origin) origin {
	if other.rank > o.rank {
		return other
	}
	return o
}

// readRecords reads each message like a line of a log.
func (f *fileReader) readRecords(records ...record) {
	outer := f.recordLabel
	for _, r := range records {
		f.recordLabel = cmp.Or(StripControls(r.name[:min(len(r.name), 100)]), outer)
		for text := range strings.Lines(r.text) {
			line := cleanLine([]byte(text))
			h, isLog := parseLogHead(line)
			f.readLine(physicalLine{text: line, number: r.line, head: h, isLog: isLog})
		}
	}
	f.recordLabel = outer
}

// readJSON reads the messages in JSON that begins at a line. It returns how many bytes were valid, or 0 if they had no
// message.
func (f *fileReader) readJSON(data []byte, line int) int {
	w := jsonWalker{Decoder: json.NewDecoder(bytes.NewReader(data)), data: data, line: line}
	for w.err == nil {
		w.walk("", 0)
	}
	if f.readRecords(w.records...); len(w.records) == 0 {
		return 0
	}
	return w.offset
}

type jsonWalker struct {
	*json.Decoder
	data         []byte
	offset, line int // of the end of the last token
	records      []record
	err          error
}

func (w *jsonWalker) next() (token json.Token) {
	if token, w.err = w.Token(); w.err == nil {
		w.line += bytes.Count(w.data[w.offset:w.InputOffset()], []byte("\n"))
		w.offset = int(w.InputOffset())
	}
	return token
}

// walk collects the messages in the next value, which belongs to a field or has none. It returns the node that the
// value names.
func (w *jsonWalker) walk(field string, depth int) (o origin) {
	first := len(w.records)
	switch token := w.next().(type) {
	case string:
		if messageField.MatchString(field) || field == "" && strings.Contains(token, " ") {
			w.records = append(w.records, record{text: token, line: w.line})
		}
		return o.with(field, token)
	case json.Delim:
		for w.err == nil && w.More() && depth < 50 {
			if token == '[' {
				w.walk("", depth+1)
				continue
			}
			name, _ := w.next().(string)
			if name == "name" { // as in "pod": {"name": …}
				name = field + ".name"
			}
			o = o.or(w.walk(name, depth+1))
		}
		if w.err == nil {
			w.next()
		}
		for i := first; i < len(w.records); i++ {
			w.records[i].origin = w.records[i].or(o)
		}
	}
	return o
}

// readExport reads the file if it is a JSON document or a CSV table with a column of messages. It returns what is left
// to read by lines.
func (f *fileReader) readExport(in *bufio.Reader) (rest io.Reader, err error) {
	start, _ := in.Peek(4096)                                                        // the next Read reports the error
	if jsonStartPattern.Match(start) && !bytes.HasPrefix(start, []byte(`{"pid":`)) { // Valkey writes a line at a time
		data, err := io.ReadAll(io.LimitReader(in, maxJSONBytes))
		data = bytes.TrimPrefix(data, []byte("\ufeff"))
		done := f.readJSON(data, 1)
		f.file.Lines = bytes.Count(data[:done], []byte("\n"))
		return io.MultiReader(bytes.NewReader(data[done:]), in), err
	}
	for i, line := range strings.SplitN(string(start), "\n", 5) { // a title may precede the header
		if i == 4 || strings.Contains(line, ":") {
			continue
		}
		for _, comma := range ",;\t" {
			header := strings.Split(headerNoise.Replace(line), string(comma))
			if len(header) == 1 {
				continue
			}
			if column := slices.IndexFunc(header, messageField.MatchString); column >= 0 {
				return in, f.readCSV(in, comma, header, column, i+1)
			}
		}
	}
	return in, nil
}

// headerNoise removes what may stand around the name of a column.
var headerNoise = strings.NewReplacer(`"`, "", "\r", "", "\ufeff", "", " ", "")

func (f *fileReader) readCSV(in io.Reader, comma rune, header []string, column, headerLine int) error {
	table := csv.NewReader(in)
	table.Comma, table.LazyQuotes, table.FieldsPerRecord, table.TrimLeadingSpace = comma, true, -1, comma != '\t'
	for {
		row, err := table.Read()
		if err != nil {
			return err
		}
		r := record{text: strings.Join(row, " ")}
		r.line, _ = table.FieldPos(0)
		if len(row) == len(header) {
			r.text = row[column]
			for i, value := range row {
				r.origin = r.with(header[i], value)
			}
		}
		if f.file.Lines = r.line; r.line > headerLine {
			f.readRecords(r)
		}
	}
}
