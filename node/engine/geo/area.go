package geo

import "math"

// Area is a circle or a box around a place, or a polygon.
type Area struct {
	center        Point
	centerLatCos  float64 // of the centre's latitude
	from, to      cell    // corners of the part of the grid that contains the area
	maxHaversine  float64 // the haversine of the radius, plus a little
	radius        float64 // in metres; for a box, from its centre to a corner
	width, height float64 // in metres; for a circle, its diameter
	isBox         bool
	vertices      []Point // of a polygon
}

// Circle returns the area within radius metres of center.
func Circle(center Point, radius float64) Area {
	half := math.Sin(min(radius/earthRadius/2, math.Pi/2))
	a := Area{center: center, centerLatCos: cosine(center.Lat * radiansPerDegree), maxHaversine: half*half + 1e-12, radius: radius, width: 2 * radius, height: 2 * radius}
	a.setCorners()
	return a
}

// Box returns an area of the given width and height in metres, with its sides along the compass directions.
func Box(center Point, width, height float64) Area {
	a := Area{center: center, radius: math.Sqrt(float64(width/2*(width/2)) + float64(height/2*(height/2))), width: width, height: height, isBox: true}
	a.setCorners()
	return a
}

// Polygon returns the area within at least three vertices, whose edges are straight lines in longitude and latitude. Its centre is the mean
// direction of the vertices from the centre of the earth.
func Polygon(vertices []Point) Area {
	var x, y, z float64
	for _, v := range vertices {
		lon, lat := v.Lon*radiansPerDegree, v.Lat*radiansPerDegree
		x, y, z = x+float64(math.Cos(lat)*math.Cos(lon)), y+float64(math.Cos(lat)*math.Sin(lon)), z+math.Sin(lat)
	}
	a := Area{center: Point{math.Atan2(y, x) / radiansPerDegree, math.Atan2(z, math.Hypot(x, y)) / radiansPerDegree}, vertices: vertices}
	lon, lat := a.bounds()
	for _, corner := range [...]Point{{lon.min, lat.min}, {lon.min, lat.max}, {lon.max, lat.min}, {lon.max, lat.max}} {
		a.radius = max(a.radius, Distance(a.center, corner))
	}
	a.setCorners()
	return a
}

// encloses reports whether a line from p to the east crosses an odd number of a polygon's edges.
func (a *Area) encloses(p Point) (odd bool) {
	from := a.vertices[len(a.vertices)-1]
	for _, to := range a.vertices {
		if (from.Lat > p.Lat) != (to.Lat > p.Lat) && p.Lon < to.Lon+(from.Lon-to.Lon)*(p.Lat-to.Lat)/(from.Lat-to.Lat) {
			odd = !odd
		}
		from = to
	}
	return odd
}

// setCorners finds the rows and columns of the grid between which the area lies. These are all of them if the area may reach round the
// world.
func (a *Area) setCorners() {
	const most = 1 << maxStep // row or column of a place on the very edge of the world
	a.to = cell{maxStep, most, most}
	lon, lat := a.bounds()
	if lat.min < -85 || lat.max > 85 || lon.min < lonSpan.min || lon.max > lonSpan.max {
		return
	}
	from, to := cellOf(Point{lon.min, lat.min}, maxStep, latSpan), cellOf(Point{lon.max, lat.max}, maxStep, latSpan)
	a.from = cell{maxStep, max(from.lat, 1) - 1, max(from.lon, 1) - 1} // one more on each side, because of rounding
	a.to = cell{maxStep, min(to.lat+1, most), min(to.lon+1, most)}
}

// Find returns the place of a score, and whether it is within the area, as Contains does. Most places are too far away, which the grid shows
// faster.
func (a *Area) Find(score uint64) (p Point, distance float64, within bool) {
	if row := evenBits(score); row < a.from.lat || row > a.to.lat {
		return p, 0, false
	}
	if column := evenBits(score >> 1); column < a.from.lon || column > a.to.lon {
		return p, 0, false
	}
	p = PointOfScore(score)
	distance, within = a.Contains(p)
	return p, distance, within
}

// Contains reports whether a place is within the area and, if so, how far it is from the centre.
func (a *Area) Contains(p Point) (distance float64, within bool) {
	if a.vertices != nil {
		return Distance(a.center, p), a.encloses(p)
	}
	if !a.isBox {
		if latDistance(a.center.Lat, p.Lat) > a.radius*1.000001 {
			return 0, false
		}
		h := haversine(a.center, p, a.centerLatCos)
		if h > a.maxHaversine {
			return 0, false
		}
		distance = arcLength(h)
		return distance, distance <= a.radius
	}
	if latDistance(p.Lat, a.center.Lat) > a.height/2 || Distance(p, Point{a.center.Lon, p.Lat}) > a.width/2 {
		return 0, false
	}
	return Distance(a.center, p), true
}

// bounds returns the degrees that the area extends to.
func (a Area) bounds() (lon, lat degreeRange) {
	if a.vertices != nil {
		lon, lat = degreeRange{math.Inf(1), math.Inf(-1)}, degreeRange{math.Inf(1), math.Inf(-1)}
		for _, v := range a.vertices {
			lon, lat = degreeRange{min(lon.min, v.Lon), max(lon.max, v.Lon)}, degreeRange{min(lat.min, v.Lat), max(lat.max, v.Lat)}
		}
		return lon, lat
	}
	up := a.height / 2 / earthRadius / radiansPerDegree
	// Circles of latitude are shortest on the side of the pole.
	wide := a.center.Lat + up
	if a.center.Lat < 0 {
		wide = a.center.Lat - up
	}
	halfWidth := a.width / 2 / earthRadius / math.Cos(wide*radiansPerDegree) / radiansPerDegree
	return degreeRange{a.center.Lon - halfWidth, a.center.Lon + halfWidth}, degreeRange{a.center.Lat - up, a.center.Lat + up}
}

// Ranges returns the scores that all places of the area are among: those of the cell with its centre, and of the cells around it that the
// area reaches. Redis returns places in this order when it need not sort them.
func (a Area) Ranges() []Range {
	lon, lat := a.bounds()
	step := a.searchStep()
	c := cellOf(a.center, step, latSpan)
	if step > 1 && !neighboursCoverArea(c, lon, lat) {
		step--
		c = cellOf(a.center, step, latSpan)
	}
	own := struct{ lon, lat degreeRange }{c.lonSpan(), c.latSpan()}
	var out []Range
	for _, offset := range [...]struct{ rows, columns int }{{0, 0}, {1, 0}, {-1, 0}, {0, 1}, {0, -1}, {1, 1}, {1, -1}, {-1, 1}, {-1, -1}} {
		beyond := offset.rows < 0 && own.lat.min < lat.min || offset.rows > 0 && own.lat.max > lat.max ||
			offset.columns < 0 && own.lon.min < lon.min || offset.columns > 0 && own.lon.max > lon.max
		if step >= 2 && beyond {
			continue
		}
		r := c.neighbour(offset.rows, offset.columns).scoreRange()
		if len(out) > 1 && r == out[len(out)-1] { // a coarse grid has the same cell on both sides
			continue
		}
		out = append(out, r)
	}
	return out
}

// searchStep returns the finest grid on which the area fits into a cell and the cells around it.
func (a Area) searchStep() uint {
	const equator = 20037726.37 // half of the equator, in metres
	if a.radius == 0 {
		return maxStep
	}
	step := -1
	for r := a.radius; r < equator; r *= 2 {
		step++
	}
	// Cells are narrower towards the poles.
	if north := math.Abs(a.center.Lat); north > 80 {
		step -= 2
	} else if north > 66 {
		step--
	}
	return uint(min(max(step, 1), maxStep))
}

// neighboursCoverArea reports whether the cells around c extend as far as the area.
func neighboursCoverArea(c cell, lon, lat degreeRange) bool {
	return c.neighbour(1, 0).latSpan().max >= lat.max && c.neighbour(-1, 0).latSpan().min <= lat.min &&
		c.neighbour(0, 1).lonSpan().max >= lon.max && c.neighbour(0, -1).lonSpan().min <= lon.min
}
