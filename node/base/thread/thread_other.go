//go:build !linux

package thread

// RequestShortSlices reports false: this system has none.
func RequestShortSlices() bool { return false }

func resetTimeSlice() {}

// Yield does nothing.
func Yield() {}
