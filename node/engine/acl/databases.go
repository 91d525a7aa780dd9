package acl

import (
	"errors"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/version"
)

// databaseRulesSince is the release that added the rules db=, alldbs and resetdbs.
const databaseRulesSince = version.Valkey91

// Database is a database that a command uses. At is the position of the argument that a denial names.
type Database struct {
	Number int
	At     int
}

// databaseSet holds the databases that a selector allows. The zero value allows all.
type databaseSet struct {
	isLimited bool
	numbers   []int // sorted; never changed, so clones share it
}

// isDatabaseRule reports whether a rule in lower case is about databases.
func isDatabaseRule(rule string) bool {
	return rule == "alldbs" || rule == "resetdbs" || strings.HasPrefix(rule, "db=")
}

// apply replaces the set by the one that a rule in lower case describes.
func (s *databaseSet) apply(rule string) error {
	list, hasList := strings.CutPrefix(rule, "db=")
	if !hasList {
		*s = databaseSet{isLimited: rule == "resetdbs"}
		return nil
	}
	var numbers []int
	for word := range strings.SplitSeq(list, ",") {
		number, err := strconv.ParseInt(strings.TrimLeft(word, " \t"), 10, 32)
		if errors.Is(err, strconv.ErrSyntax) {
			return errSyntax
		}
		if err != nil || number < 0 {
			return errDatabaseRange
		}
		numbers = append(numbers, int(number))
	}
	slices.Sort(numbers)
	*s = databaseSet{isLimited: true, numbers: slices.Compact(numbers)}
	return nil
}

func (s *databaseSet) has(number int) bool {
	return !s.isLimited || slices.Contains(s.numbers, number)
}

// describe returns the set as ACL GETUSER shows it, which is "" for an empty one.
func (s *databaseSet) describe() string {
	if !s.isLimited {
		return "alldbs"
	}
	if len(s.numbers) == 0 {
		return ""
	}
	words := make([]string, len(s.numbers))
	for i, number := range s.numbers {
		words[i] = strconv.Itoa(number)
	}
	return "db=" + strings.Join(words, ",")
}

// NeedsDatabases reports whether Check needs the databases of a Call.
func (u *User) NeedsDatabases() bool {
	for i := range u.selectors {
		if u.selectors[i].databases.isLimited {
			return true
		}
	}
	return false
}

// ShowsDatabases reports whether a user's description includes its databases. A default node leaves them out unless
// they are limited, so that Redis can read its files.
func (us *Users) ShowsDatabases(u *User) bool {
	return us.catalog.version.Writes(databaseRulesSince) || u.NeedsDatabases()
}
