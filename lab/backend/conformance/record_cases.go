package conformance

import (
	"fmt"
	"testing"

	"redislab/lab"
	"redislab/lab/backend"
)

// testRecord checks that each link fault meets the links that exist, and no others.
func testRecord(t *testing.T, b backend.Backend) {
	l := lab.Run(t, lab.OneToMany(2), b)
	shop, err := l.Parts().Clients.Dial(t.Context(), "client-shop", l.MustNode("node-3").Addr())
	must(t, err)
	defer func() { _ = shop.Close() }()
	_, err = fmt.Fprint(shop, "PING\r\n")
	must(t, err)
	_, err = shop.Read(make([]byte, 1)) // so the node has accepted the connection, which stays idle
	must(t, err)

	formats := []string{
		"cut %s %s", "cut-one-way %s %s", "delay %s %s 1ms", "delay-one-way %s %s 1ms", "drop %s %s 0.01",
		"drop-one-way %s %s 0.01", "bandwidth %s %s 10mb", "bandwidth-one-way %s %s 10mb", "partition %s %s",
	}
	for _, c := range []struct {
		from, to string
		want     any
	}{
		{"node-1", "node-2", lab.FaultStruck},
		{"node-2", "node-1", lab.FaultStruck},
		{"node-2", "node-3", lab.FaultEmpty},
		{"client-shop", "node-3", lab.FaultStruck},
		{"client-shop", "node-1", lab.FaultEmpty},
		{"client", "node-2", lab.FaultEmpty},
		{"client-shp", "node-3", lab.FaultImpossible},
	} {
		for _, format := range formats {
			line := fmt.Sprintf(format, c.from, c.to)
			l.MayBeEmpty(func() { must(t, l.Do(t.Context(), line)) })
			l.View(t.Context()) // the lab's own polls don't count
			record := l.FaultRecord()
			fault := record[len(record)-1]
			must(t, l.Do(t.Context(), fault.Undo))
			if fault.Outcome != c.want || len(l.Faults()) > 0 {
				t.Fatalf("%s: outcome %s, and %q leaves %v; want %s", line, fault.Outcome, fault.Undo, l.Faults(), c.want)
			}
		}
	}
}
