package carry

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"redislab/node/engine/acl"
	"redislab/node/engine/command"
	"redislab/node/engine/config"
	"redislab/node/redis/version"
)

func TestTableOfLaterCommandsIsTheNodes(t *testing.T) {
	names := append(command.Catalog(version.All, false).Names(), "@array")
	slices.Sort(names)
	var want strings.Builder
	for _, name := range names {
		var lacking []string
		for _, v := range version.Spoken() {
			users := acl.NewUsers(command.Catalog(v, false))
			if _, _, err := users.Set("u", []string{"-" + name}); err != nil {
				lacking = append(lacking, v.String())
			}
		}
		if lacking != nil {
			fmt.Fprintln(&want, name, strings.Join(lacking, " "))
		}
	}
	if *update {
		if err := os.WriteFile("later_commands.txt", []byte(want.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	} else if strings.ReplaceAll(laterCommands, "\r", "") != want.String() {
		t.Error("later_commands.txt is out of date: go test ./lab/evidence/carry -run Table -update")
	}
}

func TestAnOlderVersionTakesTheNearestValue(t *testing.T) {
	for _, newer := range []version.Version{version.Redis88, version.Valkey91} {
		for _, info := range config.Table(newer) {
			if _, ok := Default(version.Redis74, info.Name); !ok {
				continue
			}
			for _, value := range info.Values {
				nearest := NearestValue(version.Redis74, info.Name, value)
				if _, ok := configGet(version.Redis74, info.Name, nearest); !ok {
					t.Errorf("7.4 refuses %s %s", info.Name, nearest)
				}
				if got := NearestValue(newer, info.Name, value); got != value {
					t.Errorf("%v: %s = %q, want %q", newer, info.Name, got, value)
				}
			}
		}
	}
}

func TestUsersDifferByTheirDatabases(t *testing.T) {
	var f Filter
	file := func(rules string) []Directive {
		d, _ := f.Apply(strings.Fields("user app on " + rules + " +@all"))
		return []Directive{d}
	}
	for _, c := range []struct {
		replica, master string
		want            bool
	}{
		{"alldbs", "", false}, {"db=1 alldbs", "", false}, {"db=2,1", "DB=1,2", false},
		{"db=1", "alldbs", true}, {"resetdbs", "db=1", true},
	} {
		if got := LacksUsers(file(c.replica), file(c.master)); got != c.want {
			t.Errorf("LacksUsers(%q, %q) = %v, want %v", c.replica, c.master, got, c.want)
		}
	}
}
