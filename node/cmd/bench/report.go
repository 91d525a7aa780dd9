package main

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"text/tabwriter"
	"time"
)

// resultRow is one line of the result.
type resultRow struct {
	label        string
	unit         string
	ours, real   float64
	ratio        float64 // ours to real, from the median pair; 0 means ours/real
	controlRatio float64 // the same for two redis-servers; 0 if not measured
	limit        limit
	zeroIsValid  bool // 0 is a figure; otherwise it means that there is none
}

// limit is the limit for a row. The zero value means that there is none.
type limit struct {
	kind  limitKind
	value float64
}

type limitKind int

const (
	noLimit      limitKind = iota
	ratioAtLeast           // ours/real
	ratioAtMost
	oursAtLeast // in the row's unit, whatever Redis does
	oursAtMost
	limitMustFinish // no figure: it is enough to finish
)

func (r resultRow) oursToRealRatio() float64 {
	if r.ratio == 0 && r.real != 0 {
		return r.ours / r.real
	}
	return r.ratio
}

func (r resultRow) meetsLimit() bool {
	switch r.limit.kind {
	case ratioAtLeast:
		return r.oursToRealRatio() >= r.limit.value
	case ratioAtMost:
		return r.oursToRealRatio() <= r.limit.value
	case oursAtLeast:
		return r.ours >= r.limit.value
	case oursAtMost:
		return r.ours <= r.limit.value
	}
	return true
}

func (r resultRow) limitText() (limit, verdict string) {
	switch r.limit.kind {
	case noLimit:
		return "-", ""
	case limitMustFinish:
		return "finishes", "pass"
	case ratioAtLeast:
		limit = fmt.Sprintf("ratio >= %g", r.limit.value)
	case ratioAtMost:
		limit = fmt.Sprintf("ratio <= %g", r.limit.value)
	case oursAtLeast:
		limit = fmt.Sprintf(">= %g %s", r.limit.value, r.unit)
	case oursAtMost:
		limit = fmt.Sprintf("<= %g %s", r.limit.value, r.unit)
	}
	if r.meetsLimit() {
		return limit, "pass"
	}
	return limit, "MISS"
}

func missedLimits(rows []resultRow) int {
	missed := 0
	for _, r := range rows {
		if !r.meetsLimit() {
			missed++
		}
	}
	return missed
}

// formatTable returns the result as text.
func formatTable(rows []resultRow) string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "what\tours\tRedis\tunit\tours/Redis\tRedis/Redis\tlimit\t")
	for _, r := range rows {
		limit, verdict := r.limitText()
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\t%s\t%s\t%s\n", r.label, r.formatFigure(r.ours), r.formatFigure(r.real), r.unit,
			ratioText(r.oursToRealRatio()), ratioText(r.controlRatio), limit, verdict)
	}
	_ = w.Flush() // a strings.Builder takes everything
	return b.String()
}

func ratioText(r float64) string {
	if r == 0 {
		return "-"
	}
	return fmt.Sprintf("%.2f", r)
}

// formatFigure formats a number with three or four significant digits.
func (r resultRow) formatFigure(v float64) string {
	switch a := math.Abs(v); {
	case r.zeroIsValid:
		return fmt.Sprint(v)
	case v == 0:
		return "-"
	case a >= 100:
		return fmt.Sprintf("%.0f", v)
	case a >= 1:
		return fmt.Sprintf("%.2f", v)
	}
	return fmt.Sprintf("%.3f", v)
}

func median(v []float64) float64 { return quantile(v, 0.5) }

// quantile returns the value below which the share q of v lies, or 0 if v is empty.
func quantile(v []float64, q float64) float64 {
	if len(v) == 0 {
		return 0
	}
	s := slices.Sorted(slices.Values(v))
	at := q * float64(len(s)-1)
	low := int(at)
	if low+1 >= len(s) {
		return s[len(s)-1]
	}
	return s[low] + (at-float64(low))*(s[low+1]-s[low])
}

// medianRatio returns the median of a[i]/b[i].
func medianRatio(a, b []float64) float64 {
	var r []float64
	for i := range min(len(a), len(b)) {
		if b[i] != 0 {
			r = append(r, a[i]/b[i])
		}
	}
	return median(r)
}

func millis(d time.Duration) float64 { return float64(d) / float64(time.Millisecond) }
