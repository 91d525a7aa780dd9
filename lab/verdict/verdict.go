// Package verdict defines how a check ends: passed, failed, or not judged. A pass needs evidence that the thing was really tried.
//
//	v := verdict.All(verdict.Of(lost == 0), verdict.NotJudged) // not judged, or failed if a write was lost
package verdict

import (
	"fmt"
	"slices"

	"redislab/lab/say"
)

// Verdict is the result of a check. The zero value is NotJudged.
type Verdict int

// The verdicts. Whoever returns NotJudged also says why, and what would settle it.
const (
	NotJudged Verdict = iota
	Passed
	Failed
)

// Of returns the verdict of a check that could be judged.
func Of(passed bool) Verdict {
	if passed {
		return Passed
	}
	return Failed
}

// All returns the verdict of a whole: it fails if a part has failed, and passes only if it has parts and all have passed.
func All(parts ...Verdict) Verdict {
	switch {
	case slices.Contains(parts, Failed):
		return Failed
	case len(parts) == 0, slices.Contains(parts, NotJudged):
		return NotJudged
	}
	return Passed
}

// In returns the verdict in a language.
func (v Verdict) In(l say.Lang) string {
	switch v {
	case Passed:
		return say.Sprintf(l, "passed", "通过")
	case Failed:
		return say.Sprintf(l, "failed", "未通过")
	}
	return say.Sprintf(l, "not judged", "无法判定")
}

func (v Verdict) String() string { return v.In(say.En) }

// MarshalText returns "passed", "failed" or "not judged".
func (v Verdict) MarshalText() ([]byte, error) { return []byte(v.String()), nil }

// UnmarshalText reads what MarshalText returns.
func (v *Verdict) UnmarshalText(text []byte) error {
	for _, known := range []Verdict{NotJudged, Passed, Failed} {
		if known.String() == string(text) {
			*v = known
			return nil
		}
	}
	return fmt.Errorf("unknown verdict %q", text)
}
