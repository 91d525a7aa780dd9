package geo

import "math"

// earthRadius is the earth's radius in metres.
const earthRadius = 6372797.560856

const radiansPerDegree = math.Pi / 180

// Distance returns the distance between two places along the earth's surface, in metres.
func Distance(a, b Point) float64 {
	if a.Lon == b.Lon {
		return latDistance(a.Lat, b.Lat)
	}
	return arcLength(haversine(a, b, cosine(a.Lat*radiansPerDegree)))
}

// haversine returns the square of half the chord between two places on a globe with a radius of 1. cos is the cosine of a's latitude, which
// callers can often reuse.
func haversine(a, b Point, cos float64) float64 {
	v := sine((float64(b.Lon*radiansPerDegree) - float64(a.Lon*radiansPerDegree)) / 2).value()
	u := sine((float64(b.Lat*radiansPerDegree) - float64(a.Lat*radiansPerDegree)) / 2).value()
	return float64(u*u) + float64(cos*cosine(b.Lat*radiansPerDegree)*v*v)
}

// arcLength returns the distance in metres that belongs to a haversine.
func arcLength(h float64) float64 { return 2 * earthRadius * arcsine(math.Sqrt(h)) }

func latDistance(a, b float64) float64 {
	return earthRadius * math.Abs(float64(b*radiansPerDegree)-float64(a*radiansPerDegree))
}
