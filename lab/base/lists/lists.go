// Package lists has the few functions on slices that package slices lacks.
//
// The manual doesn't show this package's names, so it promises nothing.
package lists

import "slices"

// Map returns f of each item, or nil if there are none.
func Map[E, T any](list []E, f func(E) T) []T {
	all := slices.Grow([]T(nil), len(list))
	for _, e := range list {
		all = append(all, f(e))
	}
	return all
}

// Filter returns a copy of list with only the items to keep. It is nil only if list is.
func Filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return !keep(item) })
}

// First returns the first item that matches, or the zero value.
func First[T any](list []T, matches func(T) bool) (found T) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		return list[i]
	}
	return found
}

// AppendNew appends item unless list has it already.
func AppendNew[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// Tail returns the last n items, or all if there are fewer.
func Tail[T any](list []T, n int) []T { return list[max(0, len(list)-n):] }

// Last returns the last item, or the zero value if there is none.
func Last[T any](list []T) (last T) {
	if len(list) > 0 {
		last = list[len(list)-1]
	}
	return last
}
