package process

import (
	"sync"

	"github.com/pbnjay/memory"
)

// TotalMemory returns the machine's memory in bytes, or 0 if that is unknown. Like Redis, it asks only once.
func TotalMemory() int64 { return int64(totalMemory()) }

var totalMemory = sync.OnceValue(memory.TotalMemory)
