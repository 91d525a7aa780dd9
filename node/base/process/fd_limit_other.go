//go:build !linux && !darwin && !netbsd && !openbsd

package process

func RaiseFileLimit(need int64) (limit int64, err error) { return need, nil }
