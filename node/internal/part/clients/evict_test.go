package clients_test

import (
	"strconv"
	"testing"

	"redislab/node/engine/config"
	"redislab/node/internal/part/clients"
)

func TestMemoryBuckets(t *testing.T) {
	buckets := map[int64]int{0: 1, 32<<10 - 1: 1, 32 << 10: 2, 4<<30 - 1: 18, 4 << 30: 19, 1 << 40: 19}
	for size, want := range buckets {
		if got := clients.MemoryBucketOf(size); got != want {
			t.Errorf("%d bytes are in bucket %d, want %d", size, got, want)
		}
	}
}

func TestClientLimit(t *testing.T) {
	const gb = 1 << 30
	for _, c := range []struct{ setting, maxmemory, maxmemoryClients, want string }{
		{"none", "0", "0", "0"},
		{"bytes", "0", "200000", "200000"},
		{"units", "0", "1mb", "1048576"},
		{"too few", "0", "1", "131072"},
		{"the fewest", "0", "128kb", "131072"},
		{"a share", "1gb", "5%", strconv.Itoa(gb / 20)},
		{"all", "1gb", "100%", strconv.Itoa(gb)},
		{"a share of little", "1mb", "5%", "131072"},
		{"a share of nothing", "0", "5%", "0"},
		{"no share", "1gb", "0%", "0"},
	} {
		t.Run(c.setting, func(t *testing.T) {
			set, err := config.Parse([]string{"--maxmemory", c.maxmemory, "--maxmemory-clients", c.maxmemoryClients}, nil, nil)
			if err != nil {
				t.Fatal(err)
			}
			limit := clients.MaxmemoryClientsBytes(set.Int("maxmemory-clients"), set.Int("maxmemory"))
			if got := strconv.FormatInt(limit, 10); got != c.want {
				t.Errorf("%s of %s: %s bytes, want %s", c.maxmemoryClients, c.maxmemory, got, c.want)
			}
		})
	}
}
