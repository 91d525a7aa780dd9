package cli

import (
	"cmp"
	"fmt"
	"slices"

	"redislab/node/resp"
)

// typeSizes is what --bigkeys has seen of one type.
type typeSizes struct {
	name, sizeCommand, unit string
	keys, total, biggest    int64
	biggestKey              string
}

// keySizes is a run of --bigkeys.
type keySizes struct {
	*cliSession
	types                        []*typeSizes
	expected, sampled, nameBytes int64
}

// runBigKeys prints the biggest key of each type, and the types' average sizes.
func (p *cliSession) runBigKeys() error {
	// A cluster's replica would redirect the commands that measure keys. Other servers may refuse READONLY, which does no harm.
	if _, err := p.conn.do("READONLY"); err != nil {
		return err
	}
	size, err := p.conn.do("DBSIZE")
	if err = cmp.Or(err, size.Err()); err != nil {
		return fmt.Errorf("Couldn't determine DBSIZE: %w", err)
	}
	k := &keySizes{cliSession: p, expected: size.Int, types: []*typeSizes{
		{name: "list", sizeCommand: "LLEN", unit: "items"}, {name: "hash", sizeCommand: "HLEN", unit: "fields"},
		{name: "string", sizeCommand: "STRLEN", unit: "bytes"}, {name: "stream", sizeCommand: "XLEN", unit: "entries"},
		{name: "set", sizeCommand: "SCARD", unit: "members"}, {name: "zset", sizeCommand: "ZCARD", unit: "members"},
	}}
	fmt.Fprint(p.env.Stdout, "\n# Scanning the entire keyspace to find biggest keys as well as\n"+
		"# average sizes per key type.  You can use -i 0.1 to sleep 0.1 sec\n# per 100 SCAN commands (not usually needed).\n\n")
	if err := p.scanKeys(100, k.measure); err != nil {
		return err
	}
	var biggest, averages string
	for _, t := range k.types {
		if t.biggest > 0 {
			biggest += fmt.Sprintf("Biggest %6s found '%s' has %d %s\n", t.name, t.biggestKey, t.biggest, t.unit)
		}
		averages += fmt.Sprintf("%d %ss with %d %s (%05.2f%% of keys, avg size %.2f)\n",
			t.keys, t.name, t.total, t.unit, 100*ratio(t.keys, k.sampled), ratio(t.total, t.keys))
	}
	return p.print(fmt.Sprintf("\n-------- summary -------\n\nSampled %d keys in the keyspace!\n"+
		"Total key length in bytes is %d (avg len %.2f)\n\n%s\n%s", k.sampled, k.nameBytes, ratio(k.nameBytes, k.sampled), biggest, averages))
}

func ratio(a, b int64) float64 { return float64(a) / float64(max(b, 1)) }

// measure adds a page of keys, in two round trips.
func (k *keySizes) measure(keys []string) error {
	commands, types := make([][]string, len(keys)), make([]*typeSizes, len(keys))
	for i, key := range keys {
		commands[i] = []string{"TYPE", key}
	}
	names, err := k.conn.pipeline(commands)
	if err = cmp.Or(err, firstError(names)); err != nil {
		return fmt.Errorf("TYPE returned an error: %w", err)
	}
	for i, name := range names {
		if known := slices.IndexFunc(k.types, func(t *typeSizes) bool { return t.name == name.Text }); known >= 0 {
			types[i], commands[i][0] = k.types[known], k.types[known].sizeCommand
		} else if name.Text != "none" { // a module's type, whose size counts as 0
			types[i] = &typeSizes{name: name.Text, sizeCommand: "TYPE", unit: "?"}
			k.types = append(k.types, types[i])
		}
	}
	sizes, err := k.conn.pipeline(commands)
	progress := 100 * ratio(k.sampled, k.expected)
	for i, size := range sizes {
		t := types[i]
		if t == nil { // deleted meanwhile
			continue
		}
		if size.Err() != nil {
			k.printError(fmt.Errorf("Warning:  %s on '%s' failed (may have changed type)", t.sizeCommand, keys[i]))
		}
		t.keys, t.total = t.keys+1, t.total+size.Int
		k.sampled, k.nameBytes = k.sampled+1, k.nameBytes+int64(len(keys[i]))
		if size.Int > t.biggest {
			t.biggest, t.biggestKey = size.Int, resp.Quote(keys[i])
			fmt.Fprintf(k.env.Stdout, "[%05.2f%%] Biggest %-6s found so far '%s' with %d %s\n", progress, t.name, t.biggestKey, t.biggest, t.unit)
		}
	}
	return err
}
