package evidence_test

import (
	"fmt"
	"testing"
)

func TestLogFormats(t *testing.T) {
	const event, at = "+switch-master shop 10.0.0.1 6379 10.0.0.2 6379", "03-03 10:00:05 "
	for name, c := range map[string]struct{ line, node string }{
		"logfmt":             {`pid=7 role=sentinel timestamp="03 Mar 2026 10:00:05.000" level=warning message="%s"`, "s"},
		"logfmt in compose":  {`east-1  | pid=7 role=sentinel timestamp="2026-03-03T10:00:05.000-05:00" level=warning message="%s"`, "east-1"},
		"JSON":               {`{"pid":7,"role":"sentinel","timestamp":"1772532005000","level":"warning","message":"%s"}`, "s"},
		"Unix time":          {`7:X 1772532005000 # %s`, "s"},
		"Docker's json-file": {`{"log":"7:X 03 Mar 2026 10:00:05.000 # %s\r\n","stream":"stdout"}`, "s"},
		"syslog":             {`Mar  3 10:00:05 east redis[7]: %s`, "east"},
		"rsyslog":            {`2026-03-03T10:00:05.123456+01:00 east sentinel[7]: %s`, "east"},
		"journal and syslog": {"Mar 03 10:00:05 east redis-sentinel[7]: 7:X 03 Mar 2026 10:00:05.000 # %s\nMar 03 10:00:05 east redis[7]: %[1]s", "east"},
		"whole seconds":      {`[7] 03 Mar 10:00:05 \* %s`, "s"},
		"a name and bold":    {"east - 7:X 03 Mar 2026 10:00:05.000 # %s**", "east"},
		"inline code":        {"`7:X 03 Mar 2026 10:00:05.000 # %s`", "s"},
	} {
		got := ""
		for _, e := range explain(t, files{"s": fmt.Sprintf(c.line, event)}).Timeline {
			got += e.At.Format("01-02 15:04:05 ") + e.Node + " " + e.Quote.LineText
		}
		if want := at + c.node + " " + event; got != want {
			t.Errorf("%s: timeline %q, want %q", name, got, want)
		}
	}
}

func TestAChildIsNotANode(t *testing.T) {
	for _, log := range []string{
		"M 01 Background saving started by pid 9\n9:C 03 Mar 2026 10:00:02.000 # Write error saving DB on disk: No space left on device",
		"[1] 03 Mar 10:00:01.000 * Background saving started by pid 9\n[8] 03 Mar 10:00:02.000 * DB saved on disk\n" +
			"[9] 03 Mar 10:00:03.000 # Write error saving DB on disk: No space left on device",
	} {
		if r := explain(t, files{"m": log}); len(r.Nodes) != 1 || summary(r) != "save-failed" {
			t.Errorf("%d nodes and %q, want one node and save-failed", len(r.Nodes), summary(r))
		}
	}
}
