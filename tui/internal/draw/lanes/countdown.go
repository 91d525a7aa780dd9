package lanes

import (
	"fmt"
	"slices"

	"redislab/lab/view"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/widget"
)

// DrawCountdown draws a bar that is full when the first node considers an unresponsive master down. It returns "" if no node is
// about to.
func DrawCountdown(v view.View, t *widget.Theme, lang i18n.Lang, width int) string {
	d, first := drawer{v, t, lang, width}, earliestTimeout(v)
	if first.Until.IsZero() {
		return ""
	}
	share := float64(v.At.Sub(first.Since)) / float64(first.Until.Sub(first.Since))
	return widget.ProgressBar(t, share, width/2) + " " + t.Warn.Render(fmt.Sprintf(d.countdownFormat(first), first.Until.Sub(v.At).Seconds()))
}

// earliestTimeout returns the timeout for a silent master that ends first, or the zero Reason. A master that is
// cut off counts down too, but for the others, so it is left out.
func earliestTimeout(v view.View) (first view.Reason) {
	suspects := v.Suspects()
	others := slices.DeleteFunc(slices.Clone(v.Nodes), func(n view.NodeView) bool {
		return slices.ContainsFunc(suspects, func(s view.Suspect) bool {
			return s.Node == n.ID && s.Condition == view.ConditionCutOff
		})
	})
	for _, n := range others {
		for _, r := range nodeReasons(n) {
			if r.Rule == view.RuleNotDown && r.Until.After(v.At) && (first.Until.IsZero() || r.Until.Before(first.Until)) {
				first = r
			}
		}
	}
	return first
}

// nodeReasons lists a running node's reasons not to replace a master, for all masters.
func nodeReasons(n view.NodeView) (list []view.Reason) {
	switch {
	case !n.Answers():
	case n.Sentinel != nil:
		for _, w := range n.Sentinel.Masters {
			list = append(list, w.Why...)
		}
	case n.Cluster != nil:
		for _, m := range n.Cluster.Members {
			list = append(list, m.Why...)
		}
	}
	return list
}
