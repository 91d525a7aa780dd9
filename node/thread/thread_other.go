//go:build !linux

package thread

// ShortSlices reports false: this system has none.
func ShortSlices() bool { return false }

func resetSlice() {}

// Yield does nothing.
func Yield() {}
