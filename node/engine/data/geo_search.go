package data

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/geo"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

// geoVariant is what the name of a GEOSEARCH or GEORADIUS command determines.
type geoVariant struct {
	keyIndex, firstOptionIndex int    // indexes of arguments: the set to search, and the first option
	isRadius                   bool   // GEORADIUS and its variants: centre and radius have fixed places
	byMember                   bool   // … and the centre is a member
	mayStore                   bool   // … and STORE is an option
	storeKey                   []byte // where the result is stored, nil if it is replied
}

// geoQuery is a search with its options.
type geoQuery struct {
	geoVariant
	centerOption   string // the option that gave the centre, "" for none yet
	center         geo.Point
	shapeOption    string // the option that gave the shape
	shape          func(center geo.Point) geo.Area
	metersPerUnit  float64 // of distances, in metres
	withDist       bool    // replied with each member
	withHash       bool
	withCoord      bool
	order          direction
	count          int64
	stopAtCount    bool // stop at the first count members found, which need not be the nearest
	storeDist      bool
	memberNamesBuf []byte // the names of the members found, one after the other
}

const (
	errNeedRadius         = "ERR need numeric radius"
	errNegativeRadius     = "ERR radius cannot be negative"
	errNeedWidth          = "ERR need numeric width"
	errNeedHeight         = "ERR need numeric height"
	errNegativeBox        = "ERR height or width cannot be negative"
	errCannotDecodeMember = "ERR could not decode requested zset member"
	errAnyNeedsCount      = "ERR the ANY argument requires COUNT argument"
	errStoreWithF         = "ERR %s is not compatible with WITHDIST, WITHHASH and WITHCOORD options"
	errOneCenterF         = "ERR exactly one of FROMMEMBER or FROMLONLAT can be specified for %s"
	errOneGeoShapeF       = "ERR exactly one of BYRADIUS and BYBOX can be specified for %s"
)

func geosearch(c *command.Ctx, f geoVariant) {
	o, ok := lookupRead(c, c.Argv[f.keyIndex], store.KindZSet)
	if !ok {
		return
	}
	q := geoQuery{geoVariant: f, metersPerUnit: 1}
	if f.isRadius && !q.parseFixedArgs(c, o) || !q.parseOptions(c, o) || !q.validate(c) {
		return
	}
	var all []geoMatch
	if o != nil {
		all = q.search(zsetOf(o))
	}
	if q.storeKey != nil {
		q.storeMatches(c, all)
	} else {
		q.reply(c, all)
	}
}

// parseFixedArgs reads the centre and the radius of the older commands.
func (q *geoQuery) parseFixedArgs(c *command.Ctx, o *store.Object) bool {
	switch {
	case !q.byMember:
		return q.lonLatArg(c, 2) && q.parseRadiusArg(c, 4)
	case o == nil:
		return true // only the options matter: they determine the reply
	}
	return q.parseMemberArg(c, o, 2) && q.parseRadiusArg(c, 3)
}

func (q *geoQuery) lonLatArg(c *command.Ctx, i int) (ok bool) {
	q.centerOption = "fromlonlat"
	q.center, ok = pointArg(c, i)
	return ok
}

func (q *geoQuery) parseMemberArg(c *command.Ctx, o *store.Object, i int) (ok bool) {
	q.centerOption = "frommember"
	if q.center, ok = positionOf(o, c.Argv[i]); !ok && o != nil {
		if name, _, _ := strings.Cut(c.Arg(i), "\x00"); c.Speaks.Behaves(version.Valkey91) {
			c.Error(fmt.Sprintf(command.ErrNoMemberF, name))
		} else {
			c.Error(errCannotDecodeMember)
		}
		return false
	}
	return true
}

func (q *geoQuery) parseRadiusArg(c *command.Ctx, i int) (ok bool) {
	radius, ok := parseDouble(c.Speaks, c.Argv[i])
	switch {
	case !ok:
		c.Error(errNeedRadius)
		return false
	case radius < 0:
		c.Error(errNegativeRadius)
		return false
	}
	q.shapeOption = "byradius"
	q.metersPerUnit, ok = parseGeoUnit(c, i+1)
	q.shape = func(center geo.Point) geo.Area { return geo.Circle(center, radius*q.metersPerUnit) }
	return ok
}

func (q *geoQuery) parseBoxArg(c *command.Ctx, i int) (ok bool) {
	width, ok1 := parseDouble(c.Speaks, c.Argv[i])
	height, ok2 := parseDouble(c.Speaks, c.Argv[i+1])
	switch {
	case !ok1:
		c.Error(errNeedWidth)
		return false
	case !ok2:
		c.Error(errNeedHeight)
		return false
	case width < 0 || height < 0:
		c.Error(errNegativeBox)
		return false
	}
	q.shapeOption = "bybox"
	q.metersPerUnit, ok = parseGeoUnit(c, i+2)
	q.shape = func(center geo.Point) geo.Area { return geo.Box(center, width*q.metersPerUnit, height*q.metersPerUnit) }
	return ok
}

// parsePolygonArg reads the number of vertices at argument i and the vertices after it. It returns how many arguments these are.
func (q *geoQuery) parsePolygonArg(c *command.Ctx, i int) (used int, ok bool) {
	n, ok := intArgInRange(c, i, math.MinInt32, math.MaxInt32, command.ErrVertexCount)
	if !ok {
		return 0, false
	}
	if n < 3 || n > int64(len(c.Argv)-i-1)/2 {
		c.Error(command.ErrFewVertices)
		return 0, false
	}
	vertices := make([]geo.Point, n)
	for j := range vertices {
		if vertices[j], ok = pointArg(c, i+1+2*j); !ok {
			return 0, false
		}
	}
	q.centerOption, q.shapeOption = "bypolygon", "bypolygon"
	q.shape = func(geo.Point) geo.Area { return geo.Polygon(vertices) }
	return 1 + 2*len(vertices), true
}

func (q *geoQuery) parseOptions(c *command.Ctx, o *store.Object) bool {
	for i := q.firstOptionIndex; i < len(c.Argv); {
		used, ok := q.parseOption(c, o, i)
		if !ok {
			return false
		}
		if used == 0 {
			c.Error(command.ErrSyntax)
			return false
		}
		i += used
	}
	return true
}

// parseOption reads the option at argument i. It returns how many arguments the option has, including its name, or 0 if there is no
// such option.
func (q *geoQuery) parseOption(c *command.Ctx, o *store.Object, i int) (used int, ok bool) {
	a, left := c.Argv[i], len(c.Argv)-i-1
	unless := func(chosen, other string) bool { return !q.isRadius && chosen != other && chosen != "bypolygon" }
	switch {
	case isWord(a, "withdist"):
		q.withDist = true
	case isWord(a, "withhash"):
		q.withHash = true
	case isWord(a, "withcoord"):
		q.withCoord = true
	case isWord(a, "any"):
		q.stopAtCount = true
	case isWord(a, "asc"):
		q.order = forward
	case isWord(a, "desc"):
		q.order = reverse
	case isWord(a, "count") && left >= 1:
		q.count, ok = boundedIntArg(c, i+1, 1, math.MaxInt64, command.ErrCountPositive)
		return 2, ok
	case q.mayStore && (isWord(a, "store") || isWord(a, "storedist")) && left >= 1:
		q.storeKey, q.storeDist = c.Argv[i+1], isWord(a, "storedist")
		return 2, true
	case isWord(a, "frommember") && left >= 1 && unless(q.centerOption, "fromlonlat"):
		return 2, q.parseMemberArg(c, o, i+1)
	case isWord(a, "fromlonlat") && left >= 2 && unless(q.centerOption, "frommember"):
		return 3, q.lonLatArg(c, i+1)
	case isWord(a, "byradius") && left >= 2 && unless(q.shapeOption, "bybox"):
		return 3, q.parseRadiusArg(c, i+1)
	case isWord(a, "bybox") && left >= 3 && unless(q.shapeOption, "byradius"):
		return 4, q.parseBoxArg(c, i+1)
	case isWord(a, "bypolygon") && left >= 2 && !q.isRadius && c.Speaks.Offers(command.SearchPolygon) && (q.centerOption+q.shapeOption == "" || q.shapeOption == "bypolygon"):
		used, ok = q.parsePolygonArg(c, i+1)
		return 1 + used, ok
	case isWord(a, "storedist") && !q.isRadius && q.storeKey != nil:
		q.storeDist = true
	default:
		return 0, true
	}
	return 1, true
}

// validate checks whether the options go together.
func (q *geoQuery) validate(c *command.Ctx) bool {
	switch {
	case q.storeKey != nil && (q.withDist || q.withHash || q.withCoord):
		what := "GEOSEARCHSTORE"
		if q.isRadius {
			what = "STORE option in GEORADIUS"
		}
		c.Error(fmt.Sprintf(errStoreWithF, what))
	case !q.isRadius && q.centerOption == "":
		c.Error(fmt.Sprintf(errOneCenterF, c.Argv[0]))
	case !q.isRadius && q.shapeOption == "" && c.Speaks.Behaves(command.SearchPolygon):
		c.Error(fmt.Sprintf(command.ErrOneShapeF, c.Argv[0]))
	case !q.isRadius && q.shapeOption == "":
		c.Error(fmt.Sprintf(errOneGeoShapeF, c.Argv[0]))
	case q.stopAtCount && q.count == 0:
		c.Error(errAnyNeedsCount)
	default:
		return true
	}
	return false
}

// geoMatch is a member within the area.
type geoMatch struct {
	member   []byte
	score    float64
	position geo.Point
	distance float64 // in the unit of the query
}

// search returns the members to reply or to store, in their order.
func (q *geoQuery) search(z *store.ZSet) []geoMatch {
	area := q.shape(q.center)
	all := make([]geoMatch, 0, 64)
	for _, r := range area.Ranges() {
		if q.stopAtCount && int64(len(all)) >= q.count {
			break
		}
		all = q.searchRange(z, &area, r, all)
	}
	if q.order == anyOrder && q.count > 0 && !q.stopAtCount {
		q.order = forward // the nearest ones
	}
	if q.order != anyOrder {
		return q.sorted(all)
	}
	return all
}

// sorted returns the members by distance, and as many as the query asks for. Members with the same distance stay in the order in
// which they were found.
func (q *geoQuery) sorted(all []geoMatch) []geoMatch {
	type place struct { // much smaller than found, and so quicker to sort
		distance float64
		at       int
	}
	places := make([]place, len(all))
	for i, f := range all {
		places[i] = place{f.distance, i}
	}
	far := 1
	if q.order == reverse {
		far = -1
	}
	slices.SortFunc(places, func(a, b place) int {
		switch {
		case a.distance < b.distance:
			return -far
		case a.distance > b.distance:
			return far
		}
		return a.at - b.at
	})
	if q.count > 0 {
		places = places[:min(int64(len(places)), q.count)]
	}
	result := make([]geoMatch, len(places))
	for i, p := range places {
		result[i] = all[p.at]
	}
	return result
}

// searchRange appends the members whose score is in the range and that lie within the area.
func (q *geoQuery) searchRange(z *store.ZSet, area *geo.Area, r geo.Range, all []geoMatch) []geoMatch {
	span := z.ByScore(&store.ScoreRange{Min: float64(r.From), Max: float64(r.To), MaxEx: true})
	if span.Len() == 0 {
		return all
	}
	for cur, n := z.At(span.First), span.Len(); n > 0; n-- {
		if place, distance, within := area.Find(uint64(cur.Score())); within {
			from := len(q.memberNamesBuf)
			q.memberNamesBuf = append(q.memberNamesBuf, cur.Member()...)
			all = append(all, geoMatch{q.memberNamesBuf[from:len(q.memberNamesBuf):len(q.memberNamesBuf)], cur.Score(), place, distance / q.metersPerUnit})
			if q.stopAtCount && int64(len(all)) >= q.count {
				break
			}
		}
		cur.Next()
	}
	return all
}

func (q *geoQuery) storeMatches(c *command.Ctx, all []geoMatch) {
	lim, longest := &c.Keys.Limits, 0
	for _, f := range all {
		longest = max(longest, len(f.member))
	}
	result := store.NewZSet(lim, longest)
	for _, f := range all {
		score := f.score
		if q.storeDist {
			score = f.distance
		}
		result.Set(lim, f.member, score)
	}
	event := "geosearchstore"
	if q.isRadius {
		event = "georadiusstore"
	}
	storeResult(c, q.storeKey, result, 'z', event)
	c.Dirty += max(len(all)-1, 0)
}

func (q *geoQuery) reply(c *command.Ctx, all []geoMatch) {
	more := 0
	for _, wanted := range []bool{q.withDist, q.withHash, q.withCoord} {
		if wanted {
			more++
		}
	}
	c.Array(len(all))
	for _, f := range all {
		if more > 0 {
			c.Array(1 + more)
		}
		c.Bulk(f.member)
		if q.withDist {
			c.BulkString(formatDistance(c, f.distance))
		}
		if q.withHash {
			c.Int(int64(f.score))
		}
		if q.withCoord {
			writePoint(c, f.position)
		}
	}
}
