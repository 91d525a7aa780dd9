package deploy

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
)

var (
	restartAge = regexp.MustCompile(`\(\S+ ago\)`)
	columnGap  = regexp.MustCompile(`\s{2,}|\t`)
	zoneLabel  = regexp.MustCompile(`kubernetes\.io/zone=([^,\s]+)`)
)

// readTables takes pods and zones from the output of kubectl get, and reports whether text had any pod or node.
func (s *survey) readTables(text string) (found bool) {
	var header []string
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(restartAge.ReplaceAllString(line, ""))
		cells := strings.Fields(line)
		if slices.Contains(cells, "NAME") {
			header = cells
			continue
		}
		if slices.Contains(header, "OS-IMAGE") { // the only column before the zone that has spaces
			cells = columnGap.Split(line, -1)
		}
		cell := func(column string) string {
			if i := slices.Index(header, column); i >= 0 && i < len(cells) && cells[i] != "<none>" {
				return cells[i]
			}
			return ""
		}
		name := cell("NAME")[strings.IndexByte(cell("NAME"), '/')+1:]
		if ready, all, isPod := strings.Cut(cell("READY"), "/"); isPod && (ready != all || cell("STATUS") != "Running") || strings.Contains(cell("STATUS"), "NotReady") {
			s.unready = append(s.unready, name)
		}
		switch {
		case slices.Contains(header, "NODE") && strings.Contains(cell("READY"), "/"):
			s.pods, found = lists.AppendNew(s.pods, Pod{Name: name, IP: cell("IP"), Host: cell("NODE")}), true
		case slices.Contains(header, "ROLES") && strings.Contains(cell("STATUS"), "Ready"):
			found = true
			if label := zoneLabel.FindStringSubmatch(line); label != nil {
				s.zones[name] = label[1]
			} else if len(cells) == len(header) { // an empty cell would shift the others
				s.zones[name] = cmp.Or(cell("ZONE"), s.zones[name])
			}
		}
	}
	return found
}
