package main

import (
	"context"
	"crypto/sha1"
	"encoding/hex"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"time"

	"redislab/node/redis/slot"
)

// measureReshard moves slots from one master to another with redis-cli, as users do, with its default pipeline and with a longer one.
// Meanwhile, a client writes and reads other keys. Afterwards, all keys must be there with their values.
func measureReshard(ctx context.Context, b *bench) ([]resultRow, error) {
	order := []serverKind{redis, ours}
	clusters, before := map[serverKind]*testCluster{}, map[serverKind]clusterDigest{}
	for _, k := range order {
		c, err := b.startCluster(ctx, k, []int{slot.Count, 0}, false, "--enable-debug-command", "yes")
		if err != nil {
			return nil, err
		}
		defer c.kill()
		if err := c.awaitReady(ctx); err != nil {
			return nil, err
		}
		if _, err := b.fillAndMeasure(ctx, c.nodes[0]); err != nil {
			return nil, err
		}
		if before[k], err = c.digest(ctx); err != nil {
			return nil, err
		}
		clusters[k] = c
	}
	rates, account := map[int]map[serverKind][]float64{10: {}, 100: {}}, map[serverKind]clientImpact{}
	for range b.scaledRounds(3) {
		for _, pipeline := range reshardPipelines() {
			for _, k := range order {
				t := startTraffic(ctx, clusters[k], "other:")
				rate, err := clusters[k].reshard(ctx, pipeline)
				if err != nil {
					return nil, err
				}
				if err := b.endTraffic(ctx, t, k, account); err != nil {
					return nil, err
				}
				rates[pipeline][k] = append(rates[pipeline][k], rate)
			}
			fmt.Fprint(b.progress, ".")
		}
		slices.Reverse(order)
	}
	for k, c := range clusters {
		if after, err := c.digest(ctx); err != nil || after != before[k] {
			return nil, errors.Join(fmt.Errorf("%s had %v before slots were moved, and has %v", k, before[k], after), err)
		}
	}
	return append(reshardRows(rates), impactRows("reshard", account)...), nil
}

func reshardRows(rates map[int]map[serverKind][]float64) []resultRow {
	var rows []resultRow
	for _, p := range reshardPipelines() {
		rows = append(rows, resultRow{
			label: fmt.Sprintf("reshard, pipeline %d", p), unit: "keys/s", ours: median(rates[p][ours]), real: median(rates[p][redis]),
			ratio: medianRatio(rates[p][ours], rates[p][redis]), limit: limit{ratioAtLeast, 1.5},
		})
	}
	return rows
}

func reshardPipelines() []int { return []int{10, 100} }

// reshard moves a thousand slots from the first master to the second one, and returns the keys moved per second.
func (c *testCluster) reshard(ctx context.Context, pipeline int) (float64, error) {
	if err := c.awaitAgreement(ctx); err != nil { // the last reshard's news may still be on its way
		return 0, err
	}
	from, to := c.nodes[0], c.nodes[1]
	var ids [2]string
	for i, s := range c.nodes {
		var err error
		if ids[i], err = s.doOnce(ctx, "CLUSTER", "MYID"); err != nil {
			return 0, err
		}
	}
	before, err := to.countKeys(ctx)
	if err != nil {
		return 0, err
	}
	began := time.Now()
	text, err := exec.CommandContext(ctx, "redis-cli", "--cluster", "reshard", from.addr(), "--cluster-from", ids[0], "--cluster-to", ids[1],
		"--cluster-slots", "1000", "--cluster-pipeline", strconv.Itoa(pipeline), "--cluster-yes").CombinedOutput()
	took := time.Since(began).Seconds()
	if err != nil {
		return 0, fmt.Errorf("redis-cli --cluster reshard on %s: %w\n%s", c.kind, err, text)
	}
	after, err := to.countKeys(ctx)
	return float64(after-before) / took, err
}

// clusterDigest is the number of keys in a cluster, with a digest of all keys and their values.
type clusterDigest struct {
	keys   int
	digest [sha1.Size]byte
}

// digest combines what DEBUG DIGEST returns for each master. That is the exclusive or of the digests of all keys and, if there are any
// keys, of one that stands for the database.
func (c *testCluster) digest(ctx context.Context) (all clusterDigest, err error) {
	database := sha1.Sum(make([]byte, 4))
	database = sha1.Sum(database[:])
	for _, s := range c.nodes {
		keys, err := s.countKeys(ctx)
		if err != nil {
			return all, err
		}
		if keys == 0 {
			continue
		}
		text, err := s.doOnce(ctx, "DEBUG", "DIGEST")
		if err != nil {
			return all, err
		}
		digest, err := hex.DecodeString(text)
		if err != nil || len(digest) != len(all.digest) {
			return all, fmt.Errorf("%s has the digest %q", s.kind, text)
		}
		all.keys += keys
		for i := range digest {
			all.digest[i] ^= digest[i] ^ database[i]
		}
	}
	return all, nil
}
