package acl

import (
	"strings"
	"testing"

	"redislab/node/redis/version"
)

func TestFilesOfLaterVersions(t *testing.T) {
	for _, c := range []struct {
		speaks version.Version
		file   string
		want   string // the end of the user's description, or "" for an error
	}{
		{version.Valkey91, "user u", "resetchannels alldbs -@all"},
		{version.Valkey80, "user u alldbs", ""},
		{version.Redis88, "user u db=1", ""},
		{version.All, "user u alldbs", "resetchannels -@all"}, // Redis can read that
		{version.All, "user u db=2,1", "resetchannels db=1,2 -@all"},
		{version.Redis88, "# a comment\nuser u +@array", "-@all +@array"},
		{version.Valkey91, "# a comment\nuser u", ""},
		{version.Valkey91, "user u +@array", ""},
	} {
		users := NewUsers(NewCatalog(c.speaks, nil))
		got := ""
		if _, err := users.Load("users.acl", c.file); err == nil {
			got = users.Describe(users.Find("u"))
		}
		if !strings.HasSuffix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%v, %q: got %q, want %q", c.speaks, c.file, got, c.want)
		}
	}
}
