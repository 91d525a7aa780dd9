package metrics

import (
	"fmt"
	"strings"
)

// LATENCY GRAPH draws one column for each sample and writes its age vertically below it.
const (
	graphRows         = 4
	graphColumns      = 80
	levelsPerGraphRow = "_o#" // the steps within one row
)

// bounds returns the lowest and the highest latency.
func (s *Series) bounds() (low, high int64) {
	low = s.Samples[0].Ms
	for _, one := range s.Samples {
		low, high = min(low, one.Ms), max(high, one.Ms)
	}
	return low, high
}

// Graph draws the series as LATENCY GRAPH does. now is in Unix seconds.
func (s *Series) Graph(event string, now int64) string {
	low, high := s.bounds()
	var b strings.Builder
	fmt.Fprintf(&b, "%s - high %d ms, low %d ms (all time high %d ms)\n", event, high, low, s.Worst)
	b.WriteString(strings.Repeat("-", graphColumns) + "\n")
	for at := 0; at < len(s.Samples); at += graphColumns {
		if at > 0 {
			b.WriteByte('\n')
		}
		drawColumns(&b, s.Samples[at:min(at+graphColumns, len(s.Samples))], low, high, now)
	}
	return b.String()
}

func drawColumns(b *strings.Builder, Samples []Sample, low, high, now int64) {
	labels, longest := make([]string, len(Samples)), 0
	for i, s := range Samples {
		labels[i] = ageLabel(now - s.At)
		longest = max(longest, len(labels[i]))
	}
	line := make([]byte, len(Samples))
	for row := range graphRows + 1 + longest { // a blank row separates the labels
		for i, s := range Samples {
			line[i] = ' '
			switch letter := row - graphRows - 1; {
			case row < graphRows:
				line[i] = graphChar(s.Ms-low, high-low, graphRows-1-row)
			case letter >= 0 && letter < len(labels[i]):
				line[i] = labels[i][letter]
			}
		}
		b.Write(line)
		b.WriteByte('\n')
	}
}

// graphChar returns the character that a column shows at a height, counted in rows from the bottom.
func graphChar(value, span int64, height int) byte {
	levels := int64(graphRows * len(levelsPerGraphRow))
	step := min(value*levels/max(span, 1), levels-1) - int64(height*len(levelsPerGraphRow))
	switch {
	case step < 0:
		return ' '
	case step < int64(len(levelsPerGraphRow)):
		return levelsPerGraphRow[step]
	}
	return '|'
}

// ageLabel formats a time span in its largest unit.
func ageLabel(seconds int64) string {
	switch {
	case seconds < 60:
		return fmt.Sprintf("%ds", seconds)
	case seconds < 3600:
		return fmt.Sprintf("%dm", seconds/60)
	case seconds < 24*3600:
		return fmt.Sprintf("%dh", seconds/3600)
	}
	return fmt.Sprintf("%dd", seconds/(24*3600))
}

// Summary summarizes the series for LATENCY DOCTOR.
func (s *Series) Summary(now int64) string {
	count, sum, away := int64(len(s.Samples)), int64(0), int64(0)
	for _, one := range s.Samples {
		sum += one.Ms
	}
	mean := sum / count
	for _, one := range s.Samples {
		away += max(one.Ms-mean, mean-one.Ms)
	}
	period := float64(max(now-s.Samples[0].At, 1)) / float64(count)
	return fmt.Sprintf("%d latency spikes (average %dms, mean deviation %dms, period %.2f sec). Worst all time event %dms.",
		count, mean, away/count, period, s.Worst)
}
