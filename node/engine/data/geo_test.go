package data

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

func TestGeo(t *testing.T) {
	sicily := `GEOADD g 13.361389 38.115556 Palermo 15.087269 37.502669 Catania`
	compare(t, []script{
		{"places", []string{
			sicily,
			sicily,
			`GEOADD g NX CH 1 1 a 13 38 Palermo`,
			`GEOADD g XX CH 2 2 a 2 2 b`,
			`GEOADD g nx xx 1 1 a`,
			`GEOADD g CH 1 1`,
			`GEOADD g 1 1`,
			`GEOADD g x 1 a`,
			`GEOADD g 1 x a`,
			`GEOADD g 181 1 a`,
			`GEOADD g 1 86 a`,
			`GEOADD g inf 1 a`,
			`GEOADD g -180 -85.05112878 sw 180 85.05112878 ne 0 0 zero`,
			`GEOADD g gt 1 1 a`,
			`ZRANGE g 0 -1 WITHSCORES`,
			`GEOPOS g Palermo none sw ne zero`,
			`GEOPOS none a b`,
			`GEOPOS g`,
			`GEOHASH g Palermo none Catania sw zero`,
			`GEOHASH g`,
			`GEOHASH none a`,
			`GEODIST g Palermo Catania`,
			`GEODIST g Palermo Catania KM`,
			`GEODIST g Palermo Catania mi`,
			`GEODIST g Palermo Catania ft`,
			`GEODIST g Palermo Palermo`,
			`GEODIST g sw zero km`,
			`GEODIST g Palermo Catania foo`,
			`GEODIST g Palermo none`,
			`GEODIST none a b`,
			`GEODIST none a b x`,
			`GEODIST g Palermo Catania km km`,
			`SET s abc`,
			`GEODIST s a b`,
			`GEOADD s 1 1 a`,
			`GEOPOS s a`,
			`GEOHASH s a`,
		}},
		{"scores of no place", []string{
			`ZADD z -1 a -350 b -1e300 c inf d -inf e 1e300 f 9.3e18 g 1.9e19 h -0.5 i 4503599627370496 j`, `GEOPOS z a b c d e f g h i j`, `GEODIST z a j`,
		}},
		{"search", []string{
			sicily,
			`GEOADD g 13.583333 37.316667 Agrigento`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km ASC`,
			`GEOSEARCH g BYRADIUS 200 km DESC FROMLONLAT 15 37 WITHCOORD WITHDIST WITHHASH`,
			`GEOSEARCH g FROMLONLAT 15 37 BYBOX 400 400 km ASC WITHDIST`,
			`GEOSEARCH g FROMLONLAT 15 37 BYBOX 4 4 km`,
			`GEOSEARCH g FROMMEMBER Palermo BYRADIUS 100 mi COUNT 2 WITHDIST`,
			`GEOSEARCH g FROMMEMBER Palermo BYRADIUS 0 m`,
			`GEOSEARCH g FROMMEMBER x BYRADIUS 200 km`,
			`GEOSEARCH none FROMMEMBER x BYRADIUS 200 km`,
			`GEOSEARCH g FROMLONLAT 15 37 ASC DESC COUNT 1`,
			`GEOSEARCH g BYRADIUS 200 km ASC DESC COUNT 1`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km BYBOX 1 1 m`,
			`GEOSEARCH g FROMLONLAT 15 37 FROMMEMBER Palermo BYRADIUS 200 km`,
			`GEOSEARCH g FROMLONLAT 1 1 FROMLONLAT 15 37 BYRADIUS 1 m BYRADIUS 200 km ASC`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS -1 km`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS x km`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 1 xx`,
			`GEOSEARCH g FROMLONLAT 15 37 BYBOX x 1 km`,
			`GEOSEARCH g FROMLONLAT 15 37 BYBOX 1 x km`,
			`GEOSEARCH g FROMLONLAT 15 37 BYBOX -1 1 km`,
			`GEOSEARCH g FROMLONLAT 15 37 BYBOX 1 1 x`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km COUNT 0`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km COUNT x`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km ANY`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km COUNT 1 ANY`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km COUNT 2 ANY DESC`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km STOREDIST`,
			`GEOSEARCH g FROMLONLAT 200 37 BYRADIUS 200 km`,
			`GEOSEARCH g FROMLONLAT x 37 BYRADIUS 200 km`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km foo`,
			`GEOSEARCH g FROMLONLAT 15 37 BYRADIUS 200 km COUNT`,
			`SET s abc`,
			`GEOSEARCH s FROMLONLAT 15 37 BYRADIUS 200 km foo`,
			`GEOSEARCH none FROMLONLAT 15 37 BYRADIUS 200 km foo`,
			`GEOSEARCH none FROMLONLAT 15 37 ASC DESC COUNT 1`,
		}},
		{"store", []string{
			sicily,
			`GEOSEARCHSTORE d g FROMLONLAT 15 37 BYRADIUS 200 km ASC COUNT 1`,
			`ZRANGE d 0 -1 WITHSCORES`,
			`GEOSEARCHSTORE d g FROMLONLAT 15 37 BYRADIUS 200 km STOREDIST`,
			`ZRANGE d 0 -1`,
			`GEOSEARCHSTORE d g FROMLONLAT 15 37 BYRADIUS 200 km WITHDIST`,
			`GEOSEARCHSTORE d none FROMLONLAT 15 37 BYRADIUS 200 km`,
			`EXISTS d`,
			`GEOSEARCHSTORE d none FROMLONLAT 15 37 BYRADIUS 200 km`,
			`GEOSEARCHSTORE d g FROMLONLAT 5 7 BYRADIUS 2 km`,
			`GEORADIUS g 15 37 200 km WITHDIST ASC`,
			`GEORADIUS g 15 37 200 km WITHDIST STORE d`,
			`GEORADIUS g 15 37 200 km STORE d STOREDIST e`,
			`ZRANGE e 0 -1`,
			`EXISTS d`,
			`GEORADIUS g 15 37 200 km STORE`,
			`GEORADIUS_RO g 15 37 200 km STORE d`,
			`GEORADIUSBYMEMBER g Palermo 200 km`,
			`GEORADIUSBYMEMBER g none 200 km`,
			`GEORADIUSBYMEMBER none x 200 km STORE d`,
			`GEORADIUSBYMEMBER none x y z`,
			`GEORADIUSBYMEMBER_RO g Palermo 200 km DESC COUNT 1`,
			`GEORADIUS g 15 37 -1 km`,
			`GEORADIUS g 15 37 200 km FROMLONLAT 1 2`,
			`GEORADIUS none x 37 200 km`,
			`GEORADIUS none 15 37 200 x`,
			`SET s x`,
			`GEORADIUS s 15 37 200 km`,
			`GEORADIUS g 15 37 200 km COUNT 1 ANY`,
		}},
	})
}

// TestStoredDistances compares distances to the last digit. For these places all C libraries and processors agree, which they do
// not quite always: see geo/trig.go.
func TestStoredDistances(t *testing.T) {
	steps := []string{`GEOADD g 13.361389 38.115556 Palermo 15.087269 37.502669 Catania 12.4964 41.9028 Rome -0.1276 51.5072 London 2.3522 48.8566 Paris 13.405 52.52 Berlin ` +
		`-74.006 40.7128 New-York -118.2437 34.0522 Los-Angeles 139.6503 35.6762 Tokyo 121.4737 31.2304 Shanghai 116.4074 39.9042 Beijing 151.2093 -33.8688 Sydney ` +
		`174.7633 -36.8485 Auckland 18.4241 -33.9249 Cape-Town 36.8219 -1.2921 Nairobi 31.2357 30.0444 Cairo 37.6173 55.7558 Moscow -58.3816 -34.6037 Buenos-Aires ` +
		`-46.6333 -23.5505 Sao-Paulo -149.9003 61.2181 Anchorage 178.4419 -18.1416 Suva -179.3 -16.5 Cikobia 77.209 28.6139 Delhi 103.8198 1.3521 Singapore`}
	for _, search := range []string{
		`GEOSEARCHSTORE d g FROMMEMBER Rome BYRADIUS 30000 km STOREDIST`, `GEOSEARCHSTORE d g FROMMEMBER Suva BYRADIUS 20000 mi STOREDIST`,
		`GEOSEARCHSTORE d g FROMLONLAT 15 37 BYRADIUS 20037508 m STOREDIST`, `GEOSEARCHSTORE d g FROMLONLAT -120 -60.5 BYBOX 40000 40000 km STOREDIST`,
		`GEORADIUSBYMEMBER g Palermo 70000000 ft STOREDIST d`, `GEORADIUS g 0 51.5 500 km STOREDIST d`,
	} {
		steps = append(steps, search, `ZRANGE d 0 -1 WITHSCORES`)
	}
	compare(t, []script{{"places", steps}})
}

// TestGeoRandom searches around random places, from metres to half the earth, and without an order: that of Redis is seen.
func TestGeoRandom(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 7))
	lon, lat := func() float64 { return r.Float64()*360 - 180 }, func() float64 { return r.Float64()*170 - 85 }
	steps := []string{`unpropagated>`} // some scores look like times
	for i := range 300 {
		steps = append(steps, fmt.Sprintf("GEOADD g %f %f m%d", lon(), lat(), i))
	}
	for range 150 {
		size := []int{1000, 100_000, 1_000_000, 5_000_000, 20_000_000}[r.IntN(5)]
		shape := fmt.Sprintf("BYRADIUS %d m", r.IntN(size))
		if r.IntN(2) == 0 {
			shape = fmt.Sprintf("BYBOX %d %d m", r.IntN(size), r.IntN(size))
		}
		steps = append(steps, fmt.Sprintf("GEOSEARCH g FROMLONLAT %f %f %s", lon(), lat(), shape), fmt.Sprintf("GEOSEARCH g FROMMEMBER m%d %s COUNT %d ANY WITHDIST", r.IntN(300), shape, 1+r.IntN(5)))
	}
	compare(t, []script{{"random", steps}})
}
