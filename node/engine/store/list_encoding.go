package store

import "redislab/node/redis/version"

// Since Redis 7.2, a short list has the encoding "listpack". Here that is a list whose only chunk takes every element. Commands call Grow
// before they add elements and Shrink after they have removed some, because both follow the limits of that moment.
const (
	listpackListsSince = version.Redis72
	// plainOversizeSince is the release since which an element that is larger than a whole chunk has a plain node.
	plainOversizeSince = version.Redis74 | version.Valkey80
)

// What Redis allows in one chunk: see "list-max-listpack-size" in redis.conf. The values -1 to -5 stand for these sizes. A positive value
// limits the number of elements, and the chunk also gets at most chunkSafetyLimit bytes.
var chunkSizeLimits = [...]int{4096, 8192, 16384, 32768, 65536}

const (
	chunkSafetyLimit = 8192
	// elementHeaderEstimate is what Redis adds for an element's header before it knows the encoding.
	elementHeaderEstimate = 8
	// defaultPlainThreshold is the size from which an element has a node of its own, without a listpack.
	defaultPlainThreshold = 1 << 30
)

// maxChunkBytes returns the size that a chunk may have under a value of list-max-listpack-size.
func maxChunkBytes(fill int) int {
	if fill < 0 {
		return chunkSizeLimits[min(-fill, len(chunkSizeLimits))-1]
	}
	return chunkSafetyLimit
}

// chunkFits reports whether a chunk may have count elements in a listpack of size bytes.
func chunkFits(fill, size, count int) bool {
	return size <= maxChunkBytes(fill) && (fill < 0 || count <= max(fill, 1))
}

// needsPlainNode reports whether an element of n bytes needs a plain node.
func (l *List) needsPlainNode(n int) bool {
	switch {
	case l.isListpack:
		return false
	case l.plainThreshold > 0:
		return n >= int(l.plainThreshold)
	case l.plainOversize:
		return n > maxChunkBytes(l.maxListpackSize)
	}
	return n >= defaultPlainThreshold
}

// fits reports whether an element of n bytes may join the chunk.
func (l *List) fits(c *listNode, n int) bool {
	return l.isListpack || chunkFits(l.maxListpackSize, int(c.listpackBytes)+n+elementHeaderEstimate, c.n+1) && !c.isPlain && !l.needsPlainNode(n)
}

// Encoding returns "listpack" or "quicklist".
func (l *List) Encoding() string {
	if l.isListpack {
		return "listpack"
	}
	return "quicklist"
}

// Grow converts a listpack to a quicklist if it has no room for more elements.
func (l *List) Grow(lim *Limits, elems ...[]byte) {
	if !l.isListpack {
		return
	}
	size := l.firstChunkSize() + totalLen(elems)
	if !chunkFits(lim.ListSize, size, l.n+len(elems)) {
		l.isListpack, l.maxListpackSize, l.compressDepth, l.plainThreshold = false, lim.ListSize, lim.ListDepth, lim.ListPlain
	}
}

// Shrink converts a quicklist to a listpack if it has one chunk that is at most half full. A list near the limit would otherwise be
// converted back and forth.
func (l *List) Shrink(lim *Limits) { l.packIfSmall(lim.ListSize, 2) }

// Compact converts a list that is empty or has just been built to a listpack, if it has no more than one chunk within the limit.
func (l *List) Compact(lim *Limits) { l.packIfSmall(lim.ListSize, 1) }

func (l *List) packIfSmall(fill, divisor int) {
	switch chunks := l.chunks(); {
	case l.isListpack || !l.usesListpack || len(chunks) > 1 || len(chunks) == 1 && chunks[0].isPlain:
	case fill < 0:
		l.isListpack = l.firstChunkSize() <= maxChunkBytes(fill)/divisor
	default:
		l.isListpack = l.n <= max(fill, 1)/divisor
	}
}

// firstChunkSize returns the size of the first chunk as a listpack.
func (l *List) firstChunkSize() int {
	if l.n == 0 {
		return listpackOverhead
	}
	return int(l.chunks()[0].listpackBytes)
}

// fitsListpack reports whether the elements make a listpack.
func (l *List) fitsListpack(elems [][]byte) bool {
	size := listpackOverhead
	for _, b := range elems {
		if size += listpackSize(b); !chunkFits(l.maxListpackSize, size, len(elems)) || l.needsPlainNode(len(b)) {
			return false
		}
	}
	return true
}
