package data

import (
	"bytes"
	"math"
	"slices"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/store"
	"redislab/node/redis/slot"
	"redislab/node/redis/version"
)

func sortHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"sort":    func(c *command.Ctx) { sortCommand(c, false) },
		"sort_ro": func(c *command.Ctx) { sortCommand(c, true) },
	}
}

// sortOptions are the options of SORT.
type sortOptions struct {
	desc, alpha  bool
	keepOrder    bool // BY a constant: the order is the value's own
	byPattern    string
	start, count int64
	getPatterns  []string
	storeKey     []byte // nil if the elements are the reply
}

// sortItem is an element together with what it is compared by.
type sortItem struct {
	elem   []byte
	score  float64
	weight *store.Object // with ALPHA and BY, nil if there is none
}

func sortCommand(c *command.Ctx, readOnly bool) {
	opt, ok := parseSort(c, readOnly)
	if !ok {
		return
	}
	o := c.DB.Get(c.Argv[1])
	var v store.Value
	if o != nil {
		v = o.Value()
		if k := o.Kind(); k != store.KindList && k != store.KindSet && k != store.KindZSet {
			c.Error(command.ErrWrongType)
			return
		}
	}
	if z, ok := v.(*store.ZSet); ok {
		c.DB.Edit(c.Argv[1])
		z.Grow() // even if nothing is stored: Redis sorts from the large encoding, and the value keeps that
	}
	// A set's order may differ on a replica, so a result that is stored, or that a script gets, must be sorted.
	if opt.keepOrder && (opt.storeKey != nil || c.Scripted) && o != nil && o.Kind() == store.KindSet {
		opt.keepOrder, opt.alpha, opt.byPattern = false, true, ""
	}
	items := collectSortItems(v, opt)
	if !opt.keepOrder {
		if !loadWeights(c, items, opt) {
			c.Error("ERR One or more scores can't be converted into double")
			return
		}
		items = opt.sort(items)
	}
	items = opt.applyLimit(items)
	if opt.storeKey == nil {
		replySorted(c, items, opt)
		return
	}
	storeSorted(c, items, opt)
}

func parseSort(c *command.Ctx, readOnly bool) (opt *sortOptions, ok bool) {
	opt = &sortOptions{count: -1}
	for i := 2; i < len(c.Argv); i++ {
		a, left := c.Argv[i], len(c.Argv)-i-1
		switch {
		case isWord(a, "asc"):
			opt.desc = false
		case isWord(a, "desc"):
			opt.desc = true
		case isWord(a, "alpha"):
			opt.alpha = true
		case isWord(a, "limit") && left >= 2:
			if opt.start, opt.count, ok = intPairArg(c, i+1); !ok {
				return nil, false
			}
			i += 2
		case isWord(a, "store") && left >= 1 && !readOnly:
			i++
			opt.storeKey = c.Argv[i]
		case isWord(a, "by") && left >= 1:
			i++
			if !opt.setBy(c, c.Arg(i)) {
				return nil, false
			}
		case isWord(a, "get") && left >= 1:
			if rejectPatternIfForbidden(c, c.Argv[i+1], command.ErrClusterSortGet, command.ErrClusterSortGetSlots, command.ErrSortGet) {
				return nil, false
			}
			i++
			opt.getPatterns = append(opt.getPatterns, c.Arg(i))
		default:
			c.Error(command.ErrSyntax)
			return nil, false
		}
	}
	return opt, true
}

func (opt *sortOptions) setBy(c *command.Ctx, pattern string) bool {
	opt.byPattern = pattern
	if !strings.Contains(pattern, "*") {
		opt.keepOrder = true
		return true
	}
	return !rejectPatternIfForbidden(c, []byte(pattern), command.ErrClusterSortBy, command.ErrClusterSortBySlots, command.ErrSortBy)
}

// clusterPatternsSince is the release since which a cluster allows patterns whose keys are in the slot of the sorted key.
const clusterPatternsSince = version.Redis74 | version.Valkey80

// rejectPatternIfForbidden replies with an error if the client may not read keys that the command does not name, and reports whether it
// did.
func rejectPatternIfForbidden(c *command.Ctx, pattern []byte, inCluster, otherSlots, denied string) bool {
	switch cluster := c.Server.ConfigBool("cluster-enabled"); {
	case cluster && !c.Speaks.Offers(clusterPatternsSince):
		c.Error(inCluster)
	case cluster && string(pattern) == "#" && denied == command.ErrSortGet && c.Speaks.Behaves(version.Redis88|version.Valkey91) && c.Server.ReadsEverything(c):
		return false // "GET #" reads no other key
	case cluster && !patternStaysInSlot(pattern, slot.Of(c.Argv[1])):
		c.Error(otherSlots)
	case !c.Server.ReadsEverything(c):
		c.Error(denied)
	default:
		return false
	}
	return true
}

// patternStaysInSlot reports whether all keys that match a pattern are in one slot: its hash tag must end before the first wildcard.
func patternStaysInSlot(pattern []byte, of int) bool {
	if at := bytes.IndexAny(pattern, `*?[\`); at >= 0 {
		if pattern = pattern[:at]; len(slot.Tag(pattern)) == at {
			return false
		}
	}
	return slot.Of(pattern) == of
}

// collectSortItems copies the elements in the value's own order. If that order is to be kept, DESC reverses it, except for a set.
func collectSortItems(v store.Value, opt *sortOptions) []sortItem {
	if v == nil {
		return nil
	}
	items := make([]sortItem, 0, v.Len())
	var copies []byte // one block of memory for many elements
	add := func(b []byte) {
		if len(b) > cap(copies)-len(copies) {
			copies = make([]byte, 0, max(len(b), 64<<10))
		}
		at := len(copies)
		copies = append(copies, b...)
		items = append(items, sortItem{elem: copies[at:len(copies):len(copies)]})
	}
	switch v := v.(type) {
	case *store.List:
		for b := range v.All() {
			add(b)
		}
	case *store.Set:
		for b := range v.All() {
			add(b)
		}
		return items
	case *store.ZSet:
		for b := range v.All() {
			add(b)
		}
	}
	if opt.keepOrder && opt.desc {
		slices.Reverse(items)
	}
	return items
}

// loadWeights finds what each element is compared by. It returns false if a number is needed and one of them is not a number.
func loadWeights(c *command.Ctx, items []sortItem, opt *sortOptions) (ok bool) {
	ok = true
	for i := range items {
		it := &items[i]
		by := it.elem
		if opt.byPattern != "" {
			o := lookupPattern(c, opt.byPattern, it.elem)
			if o == nil {
				continue
			}
			if opt.alpha {
				clone := o.Clone()
				it.weight = &clone
			}
			by = o.Bytes()
		}
		if !opt.alpha {
			var good bool
			it.score, good = parseSortScore(c.Speaks, by)
			ok = ok && good
		}
	}
	return ok
}

// sort orders the items. Items that compare equal are identical, except with weights: then they keep their order.
func (opt *sortOptions) sort(items []sortItem) []sortItem {
	switch {
	case opt.alpha && opt.byPattern != "":
		slices.SortStableFunc(items, func(a, b sortItem) int {
			if opt.desc {
				return compareWeights(b.weight, a.weight)
			}
			return compareWeights(a.weight, b.weight)
		})
		return items
	case opt.alpha:
		slices.SortFunc(items, compareElements)
	default:
		items = sortByScore(items)
	}
	if opt.desc {
		slices.Reverse(items)
	}
	return items
}

func compareElements(a, b sortItem) int { return bytes.Compare(a.elem, b.elem) }

// compareWeights puts missing weights first.
func compareWeights(a, b *store.Object) int {
	switch {
	case a == nil && b == nil:
		return 0
	case a == nil:
		return -1
	case b == nil:
		return 1
	}
	return bytes.Compare(a.Bytes(), b.Bytes())
}

func (opt *sortOptions) applyLimit(items []sortItem) []sortItem {
	n := int64(len(items))
	start := min(max(opt.start, 0), n)
	end := n
	if opt.count >= 0 {
		end = min(start+min(opt.count, n), n)
	}
	return items[start:end]
}

func replySorted(c *command.Ctx, items []sortItem, opt *sortOptions) {
	c.Array(len(items) * max(len(opt.getPatterns), 1))
	for _, it := range items {
		if len(opt.getPatterns) == 0 {
			c.Bulk(it.elem)
		}
		for _, pattern := range opt.getPatterns {
			if o := lookupPattern(c, pattern, it.elem); o != nil {
				c.Bulk(o.Bytes())
			} else {
				c.Null()
			}
		}
	}
}

func storeSorted(c *command.Ctx, items []sortItem, opt *sortOptions) {
	lim := c.Keys.Limits
	if c.Speaks == version.Redis72 { // it cuts this list into nodes as if nothing were configured
		lim.ListSize, lim.ListDepth = store.DefaultLimits().ListSize, 0
	}
	list := store.NewList(&lim)
	for _, it := range items {
		if len(opt.getPatterns) == 0 {
			list.PushBack(it.elem)
		}
		for _, pattern := range opt.getPatterns {
			list.PushBack(bytesOrNil(lookupPattern(c, pattern, it.elem)))
		}
	}
	list.Compact(&c.Keys.Limits)
	storeResult(c, opt.storeKey, list, 'l', "sortstore")
	c.Dirty += max(list.Len()-1, 0)
}

// lookupPattern finds the string that a BY or GET pattern names for an element: "#" is the element itself, otherwise the element
// replaces the first *, and "key*->field" names a field of a hash. It returns nil if there is none, and for a pattern without *.
func lookupPattern(c *command.Ctx, pattern string, elem []byte) *store.Object {
	if pattern == "#" {
		o := store.NewString(elem)
		return &o
	}
	prefix, rest, ok := strings.Cut(pattern, "*")
	if !ok {
		return nil
	}
	suffix, field, isHash := strings.Cut(rest, "->")
	if field == "" {
		suffix, isHash = rest, false
	}
	key := append(append([]byte(prefix), elem...), suffix...)
	o := c.DB.Get(key)
	if o == nil || !isHash {
		if o != nil && o.Kind() != store.KindString {
			return nil
		}
		return o
	}
	if o.Kind() != store.KindHash {
		return nil
	}
	value, ok := getUnexpiredField(c, key, o, []byte(field))
	if !ok {
		return nil
	}
	text := store.NewString(value)
	return &text
}

// minNormalFloat is DBL_MIN; strtod reports a range error for smaller numbers.
const minNormalFloat = 0x1p-1022

// parseSortScore reads a number like C's strtod: leading blanks are allowed, "" is 0, the text ends at a zero byte, and hexadecimal
// and infinite numbers are allowed. The newest releases read it like a score instead.
func parseSortScore(v version.Version, b []byte) (f float64, ok bool) {
	if n, ok := store.ParseInt(b); ok && len(b) < 16 {
		return float64(n), true // exact
	}
	s, _, _ := strings.Cut(string(b), "\x00")
	switch {
	case v.Behaves(version.Redis88):
		return parseDouble(v, b)
	case v.Behaves(version.Valkey91):
		return parseDouble(v, b[:len(s)])
	case s == "":
		return 0, true
	}
	s = strings.TrimLeft(s, " \t\n\v\f\r")
	if strings.Contains(s, "_") {
		return 0, false
	}
	if t := strings.TrimLeft(s, "+-"); len(t) > 2 && t[0] == '0' && t[1]|0x20 == 'x' && !strings.ContainsAny(t, "pP") {
		s += "p0"
	}
	f, err := strconv.ParseFloat(s, 64)
	if err != nil || math.IsNaN(f) {
		return 0, false
	}
	if math.Abs(f) < minNormalFloat && (f != 0 || strings.Trim(mantissaOf(s), "+-0.") != "") {
		return 0, false
	}
	return f, true
}

func mantissaOf(s string) string {
	if at := strings.IndexAny(s, "eEpP"); at >= 0 {
		s = s[:at]
	}
	return strings.TrimPrefix(strings.TrimLeft(strings.ToLower(s), "+-"), "0x")
}
