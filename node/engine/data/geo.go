package data

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"redislab/node/engine/command"
	"redislab/node/engine/geo"
	"redislab/node/engine/store"
	"redislab/node/redis/version"
)

func geoHandlers() map[string]command.Handler {
	return map[string]command.Handler{
		"geoadd": geoadd, "geodist": geodist, "geohash": geohash, "geopos": geopos,
		"geosearch":      func(c *command.Ctx) { geosearch(c, geoVariant{keyIndex: 1, firstOptionIndex: 2}) },
		"geosearchstore": func(c *command.Ctx) { geosearch(c, geoVariant{keyIndex: 2, firstOptionIndex: 3, storeKey: c.Argv[1]}) },
		"georadius": func(c *command.Ctx) {
			geosearch(c, geoVariant{keyIndex: 1, firstOptionIndex: 6, isRadius: true, mayStore: true})
		},
		"georadius_ro": func(c *command.Ctx) { geosearch(c, geoVariant{keyIndex: 1, firstOptionIndex: 6, isRadius: true}) },
		"georadiusbymember": func(c *command.Ctx) {
			geosearch(c, geoVariant{keyIndex: 1, firstOptionIndex: 5, isRadius: true, byMember: true, mayStore: true})
		},
		"georadiusbymember_ro": func(c *command.Ctx) {
			geosearch(c, geoVariant{keyIndex: 1, firstOptionIndex: 5, isRadius: true, byMember: true})
		},
	}
}

const (
	errLonLatF = "ERR invalid longitude,latitude pair %s,%s"
	errGeoUnit = "ERR unsupported unit provided. please use M, KM, FT, MI"
)

// pointArg reads longitude and latitude from argument i on.
func pointArg(c *command.Ctx, i int) (p geo.Point, ok bool) {
	lon, ok1 := parseDouble(c.Speaks, c.Argv[i])
	lat, ok2 := parseDouble(c.Speaks, c.Argv[i+1])
	p = geo.Point{Lon: lon, Lat: lat}
	switch {
	case !ok1 || !ok2:
		c.Error(command.ErrNotFloat)
	case !p.Valid():
		c.Error(fmt.Sprintf(errLonLatF, formatSixDecimals(lon), formatSixDecimals(lat)))
	default:
		return p, true
	}
	return p, false
}

// formatSixDecimals formats a number like C's %f.
func formatSixDecimals(x float64) string {
	return strings.ToLower(strings.TrimPrefix(strconv.FormatFloat(x, 'f', 6, 64), "+"))
}

// parseGeoUnit returns the length in metres of the unit that argument i names.
func parseGeoUnit(c *command.Ctx, i int) (metres float64, ok bool) {
	switch a := c.Argv[i]; {
	case isWord(a, "m"):
		return 1, true
	case isWord(a, "km"):
		return 1000, true
	case isWord(a, "ft"):
		return 0.3048, true
	case isWord(a, "mi"):
		return 1609.34, true
	}
	c.Error(errGeoUnit)
	return 0, false
}

// geoadd is ZADD with positions as scores, and is propagated as ZADD.
func geoadd(c *command.Ctx) {
	first, nx, xx := 2, false, false
	for ; first < len(c.Argv); first++ {
		switch a := c.Argv[first]; {
		case isWord(a, "nx"):
			nx = true
			continue
		case isWord(a, "xx"):
			xx = true
			continue
		case isWord(a, "ch"):
			continue
		}
		break
	}
	if (len(c.Argv)-first)%3 != 0 || nx && xx {
		c.Error(command.ErrSyntax)
		return
	}
	name := "zadd"
	if c.Speaks.Behaves(version.Valkey91) {
		name = "ZADD"
	}
	argv := append([][]byte{[]byte(name)}, c.Argv[1:first]...)
	for i := first; i < len(c.Argv); i += 3 {
		p, ok := pointArg(c, i)
		if !ok {
			return
		}
		argv = append(argv, strconv.AppendUint(nil, geo.Score(p), 10), c.Argv[i+2])
	}
	c.Argv = argv
	zadd(c, zaddOptions{})
	if c.Dirty > 0 {
		c.Replaced = append(c.Replaced, argv)
	}
}

// positionOf returns the position of a member of a sorted set.
func positionOf(o *store.Object, member []byte) (p geo.Point, ok bool) {
	if o == nil {
		return p, false
	}
	score, ok := zsetOf(o).Score(member)
	return geo.PointOfScore(scoreToCell(score)), ok
}

// scoreToCell converts a score to the number of a cell. A score that GEOADD has not made may not fit; the result is then that of
// Redis's compiler.
func scoreToCell(score float64) uint64 {
	switch {
	case score >= 1<<64:
		return 0
	case score >= 0:
		return uint64(score)
	case score > -1<<63:
		return uint64(int64(score))
	}
	return 1 << 63
}

func geodist(c *command.Ctx) {
	unit, ok := 1.0, true
	switch {
	case len(c.Argv) == 5:
		unit, ok = parseGeoUnit(c, 4)
	case len(c.Argv) > 5:
		c.Error(command.ErrSyntax)
		ok = false
	}
	if !ok {
		return
	}
	o, ok := lookupRead(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	a, ok1 := positionOf(o, c.Argv[2])
	b, ok2 := positionOf(o, c.Argv[3])
	if !ok1 || !ok2 {
		c.Null()
		return
	}
	c.BulkString(formatDistance(c, geo.Distance(a, b)/unit))
}

// formatDistance returns a distance with four decimals. Since 7.2, Redis rounds a product that is rounded itself.
func formatDistance(c *command.Ctx, d float64) string {
	if c.Speaks.Behaves(version.Redis72) {
		d = math.RoundToEven(d*1e4) / 1e4
	}
	return strconv.FormatFloat(d, 'f', 4, 64)
}

func geohash(c *command.Ctx) {
	eachPosition(c, c.Null, func(p geo.Point) { c.BulkString(geo.Geohash(p)) })
}

func geopos(c *command.Ctx) {
	eachPosition(c, c.NullArray, func(p geo.Point) { writePoint(c, p) })
}

// eachPosition calls reply with the position of each member that the command names, and none for members without one.
func eachPosition(c *command.Ctx, none func(), reply func(p geo.Point)) {
	o, ok := lookupRead(c, c.Argv[1], store.KindZSet)
	if !ok {
		return
	}
	c.Array(len(c.Argv) - 2)
	for _, member := range c.Argv[2:] {
		if p, ok := positionOf(o, member); ok {
			reply(p)
		} else {
			none()
		}
	}
}

func writePoint(c *command.Ctx, p geo.Point) {
	c.Array(2)
	writeDegrees(c, p.Lon)
	writeDegrees(c, p.Lat)
}

// writeDegrees writes degrees, which have more digits than other numbers.
func writeDegrees(c *command.Ctx, x float64) {
	if c.Speaks.Behaves(version.Redis88) {
		c.Double(x)
		return
	}
	text := strings.TrimRight(strings.TrimRight(strconv.FormatFloat(x, 'f', 17, 64), "0"), ".")
	if c.Proto == 3 {
		c.RawString("," + text + "\r\n")
		return
	}
	c.BulkString(text)
}
