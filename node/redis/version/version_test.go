package version_test

import (
	"strings"
	"testing"

	"redislab/node/redis/version"
)

func TestFeaturesByVersion(t *testing.T) {
	for _, c := range []struct {
		since                   version.Version
		offers, behaves, writes string
	}{
		{version.All, "all 7.0 7.2 7.4 8.0 8.8 valkey-8.0 valkey-9.1", "all 7.0 7.2 7.4 8.0 8.8 valkey-8.0 valkey-9.1", "all 7.0 7.2 7.4 8.0 8.8 valkey-8.0 valkey-9.1"},
		{version.Redis72, "all 7.2 7.4 8.0 8.8 valkey-8.0 valkey-9.1", "all 7.2 7.4 8.0 8.8 valkey-8.0 valkey-9.1", "7.2 7.4 8.0 8.8 valkey-8.0 valkey-9.1"},
		{version.Redis74 | version.Valkey90, "all 7.4 8.0 8.8 valkey-9.1", "all 7.4 8.0 8.8 valkey-9.1", "7.4 8.0 8.8 valkey-9.1"},
		{version.Redis74 | version.Valkey80, "all 7.4 8.0 8.8 valkey-8.0 valkey-9.1", "all 7.4 8.0 8.8 valkey-8.0 valkey-9.1", "7.4 8.0 8.8 valkey-8.0 valkey-9.1"},
		{version.Redis80, "all 8.0 8.8", "8.0 8.8", "8.0 8.8"},
		{version.Valkey80, "all valkey-8.0 valkey-9.1", "valkey-8.0 valkey-9.1", "valkey-8.0 valkey-9.1"},
		{version.Redis84 | version.Valkey81, "all 8.8 valkey-9.1", "8.8 valkey-9.1", "8.8 valkey-9.1"},
	} {
		who := func(has func(v, since version.Version) bool) string {
			var names []string
			for _, v := range version.Spoken() {
				if has(v, c.since) {
					names = append(names, v.String())
				}
			}
			return strings.Join(names, " ")
		}
		got := [3]string{who(version.Version.Offers), who(version.Version.Behaves), who(version.Version.Writes)}
		if want := [3]string{c.offers, c.behaves, c.writes}; got != want {
			t.Errorf("since %s: %q, want %q", c.since.Title(), got, want)
		}
	}
}

func TestParseVersion(t *testing.T) {
	for _, v := range version.Spoken() {
		if got, err := version.Parse(strings.ToUpper(v.String())); got != v || err != nil {
			t.Errorf("%s: %s, %v; want %v", v, got, err, v)
		}
	}
	if _, err := version.Parse("6.2"); err == nil || !strings.HasSuffix(err.Error(), "all, 7.0, 7.2, 7.4, 8.0, 8.8, valkey-8.0, valkey-9.1") {
		t.Errorf("6.2: got %v, want the suffix %q", err, "all, 7.0, 7.2, 7.4, 8.0, 8.8, valkey-8.0, valkey-9.1")
	}
}

func TestVersionOf(t *testing.T) {
	for text, want := range map[string]string{
		"Redis server v=6.2.16 sha=00000000:0 malloc=libc":  "Redis 6.2",
		"Redis server v=8.10.2 sha=00000000:0":              "Redis 8.10",
		"Valkey server v=8.0.1 sha=00000000:1":              "Valkey 8.0",
		"Server v=7.2.7 sha=00000000:1":                     "Valkey 7.2",
		"# Server\r\nredis_version:7.4.1\r\n":               "Redis 7.4",
		"redis_version:7.2.4\r\nvalkey_version:9.0.0\r\n":   "Valkey 9.0",
		"Redis server v=255.255.255 sha=00000000:0":         "Redis 8.8",
		"redis_version:7.2.4\r\nvalkey_version:255.255.255": "Valkey 9.1",
		"memcached 1.6.9":                                   "",
	} {
		if v, found := version.Of(text); v.Title() != want || found != (want != "") {
			t.Errorf("%q: got %q, %v; want %q", text, v.Title(), found, want)
		}
	}
}
