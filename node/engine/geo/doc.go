// Package geo encodes geographic positions as single numbers (geohashes), so that a sorted set can store them as Redis does.
//
//	rome := geo.Point{Lon: 12.4964, Lat: 41.9028}
//	score := geo.Score(rome)           // 52 bits, which identify the position's cell on the finest grid
//	around := geo.Circle(rome, 50_000) // metres
//	for _, r := range around.Ranges() {
//		// positions with r.From <= score < r.To may be inside the circle
//	}
//	distance, within := around.Contains(geo.PointOfScore(score))
//
// The longitude and latitude ranges are halved alternately, and each halving yields one bit. Positions that share their leading bits are close
// together.
//
// The manual doesn't show this package's names, so it promises nothing.
package geo

// Point is a place, in degrees.
type Point struct{ Lon, Lat float64 }

// degreeRange is an interval of degrees.
type degreeRange struct{ min, max float64 }

// All longitudes, and the latitudes that a square map has room for.
var (
	lonSpan = degreeRange{-180, 180}
	latSpan = degreeRange{-85.05112878, 85.05112878}
)

// Valid reports whether a place can be stored.
func (p Point) Valid() bool {
	return p.Lon >= lonSpan.min && p.Lon <= lonSpan.max && p.Lat >= latSpan.min && p.Lat <= latSpan.max
}

// Score returns the number for a place.
func Score(p Point) uint64 { return cellOf(p, maxStep, latSpan).interleavedBits() }

// PointOfScore returns the middle of the cell that a score stands for.
func PointOfScore(score uint64) Point {
	c := cell{step: maxStep, lat: evenBits(score), lon: evenBits(score >> 1)}
	lon, lat := c.lonSpan(), c.latSpan()
	return Point{Lon: lonSpan.clamp((lon.min + lon.max) / 2), Lat: latSpan.clamp((lat.min + lat.max) / 2)}
}

func (s degreeRange) clamp(x float64) float64 { return min(max(x, s.min), s.max) }

const geohashAlphabet = "0123456789bcdefghjkmnpqrstuvwxyz"

// Geohash returns the place as the eleven letters that geohash.org uses.
func Geohash(p Point) string {
	bits := cellOf(p, maxStep, degreeRange{-90, 90}).interleavedBits()
	var out [11]byte
	for i := range 10 {
		out[i] = geohashAlphabet[bits>>(2*maxStep-5*(i+1))&31]
	}
	out[10] = geohashAlphabet[0] // 52 bits are two too few for another letter
	return string(out[:])
}
