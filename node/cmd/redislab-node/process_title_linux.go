package main

import (
	"os"
	"strconv"
	"strings"
	"unsafe"
)

// newTitleSetter returns a function that changes what ps shows for the process, or nil if that is not possible.
//
// ps reads the memory in which the kernel left the command line and, when that is full to its end, the environment after it. Go's os.Args
// point there, so they are copied before anything is written. So is the environment that a C library reads.
func newTitleSetter() (set func(title string)) {
	space, arguments := argvMemory()
	if arguments == 0 {
		return nil
	}
	for i, a := range os.Args {
		os.Args[i] = strings.Clone(a)
	}
	for _, e := range os.Environ() {
		if name, value, ok := strings.Cut(e, "="); ok {
			_ = os.Setenv(name, value) // it was valid before
		}
	}
	used := arguments
	return func(title string) {
		size := copy(space[:len(space)-1], title)
		clear(space[size:max(used, size+1)])
		used = max(size+1, arguments)
	}
}

// argvMemory returns the memory of the arguments and of the environment, and how many bytes of it the arguments take.
func argvMemory() (space []byte, arguments int) {
	stat, err := os.ReadFile("/proc/self/stat")
	if err != nil {
		return nil, 0
	}
	const state, argStart, argEnd, envStart, envEnd = 3, 48, 49, 50, 51 // as proc(5) counts the fields
	fields := strings.Fields(string(stat[strings.LastIndexByte(string(stat), ')')+1:]))
	address := func(field int) int {
		if field-state >= len(fields) {
			return 0
		}
		n, _ := strconv.Atoi(fields[field-state])
		return n
	}
	start, end := address(argStart), address(argEnd)
	first := unsafe.StringData(os.Args[0])
	if start != int(uintptr(unsafe.Pointer(first))) || end <= start {
		return nil, 0
	}
	arguments = end - start
	if address(envStart) == end {
		end = max(end, address(envEnd))
	}
	return unsafe.Slice(first, end-start), arguments
}
