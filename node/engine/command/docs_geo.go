package command

func geoDocs() map[string]commandDoc {
	return map[string]commandDoc{
		"geoadd": {
			summary:        "Adds places with longitude and latitude to a sorted set; the score encodes the position.",
			complexityNote: "for each place, in a set of N.",
			history:        []string{"`NX`, `XX` and `CH` work as in ZADD."},
		},
		"geodist": {summary: "Returns how far apart two members are.", complexityNote: "for N members in the set."},
		"geohash": {summary: "Returns positions as geohash strings, which other software reads too.", complexityNote: "for each member asked for, in a set of N."},
		"geopos":  {summary: "Returns where members are, each as a pair of longitude and latitude.", complexityNote: "for N members asked for."},
		"georadius": {
			summary:        "Finds the members within a distance of a point, and stores them if asked to.",
			complexityNote: "for N members in the box around the circle, out of M.",
			history:        []string{"`ANY` ends the search as soon as `COUNT` members are found.", "Units may be in upper case."},
			replacedBy:     "`GEOSEARCH ... FROMLONLAT ... BYRADIUS`, `GEOSEARCHSTORE` to store",
		},
		"georadius_ro": {
			summary:        "Like GEORADIUS without storing; replicas allow it.",
			complexityNote: "for N members in the box around the circle, out of M.",
			history:        []string{"`ANY` ends the search as soon as `COUNT` members are found."},
			replacedBy:     "`GEOSEARCH ... FROMLONLAT ... BYRADIUS`",
		},
		"georadiusbymember": {
			summary:        "Like GEORADIUS, with a member as the centre.",
			complexityNote: "for N members in the box around the circle, out of M.",
			history:        []string{"Units may be in upper case."},
			replacedBy:     "`GEOSEARCH ... FROMMEMBER ... BYRADIUS`, `GEOSEARCHSTORE` to store",
		},
		"georadiusbymember_ro": {
			summary:        "Like GEORADIUSBYMEMBER without storing; replicas allow it.",
			complexityNote: "for N members in the box around the circle, out of M.",
			replacedBy:     "`GEOSEARCH ... FROMMEMBER ... BYRADIUS`",
		},
		"geosearch": {
			summary:        "Finds the members inside a circle or a box around a point or a member.",
			complexityNote: "for N members in the box around the shape, out of M.",
			history:        []string{"Units may be in upper case."},
		},
		"geosearchstore": {
			summary:        "Like GEOSEARCH, but stores the members that it finds in another key.",
			complexityNote: "for N members in the box around the shape, out of M.",
			history:        []string{"Units may be in upper case."},
		},
	}
}
