//go:build !linux && !darwin && !netbsd && !openbsd

package filelimit

// OfProcess reports that the limit is unknown.
func OfProcess() (limit int64, ok bool) { return 0, false }
