package clusteradmin

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
)

// Member is a line of CLUSTER NODES.
type Member struct {
	ID                   string
	Addr, BusPort        string // Addr is IP:PORT, without brackets
	Flags                []string
	MasterID             string // "" for a master
	Epoch                int64
	Slots                slot.Set
	Migrating, Importing map[int]string // the ID at the other end of each open slot
}

// Is reports whether the member has one of the flags.
func (m *Member) Is(flags ...string) bool {
	return slices.ContainsFunc(flags, func(f string) bool { return slices.Contains(m.Flags, f) })
}

// Members are the nodes that a node knows, itself included.
type Members []*Member

// Find returns the member with an ID, or an empty one.
func (all Members) Find(id string) *Member {
	if i := slices.IndexFunc(all, func(m *Member) bool { return m.ID == id }); i >= 0 {
		return all[i]
	}
	return &Member{}
}

// ParseMembers parses the reply to CLUSTER NODES.
func ParseMembers(text string) (all Members, err error) {
	for line := range strings.Lines(text) {
		m, err := parseMember(strings.Fields(line))
		if err != nil {
			return nil, fmt.Errorf("%w in CLUSTER NODES: %s", err, strings.TrimSpace(line))
		}
		all = append(all, m)
	}
	return all, nil
}

func parseMember(f []string) (*Member, error) {
	if len(f) < 8 {
		return nil, errors.New("too few fields")
	}
	m := &Member{ID: f[0], Flags: strings.Split(f[2], ","), MasterID: strings.TrimPrefix(f[3], "-"),
		Migrating: map[int]string{}, Importing: map[int]string{}}
	at, _, _ := strings.Cut(f[1], ",") // the host name comes after it
	m.Addr, m.BusPort, _ = strings.Cut(at, "@")
	m.Epoch, _ = strconv.ParseInt(f[6], 10, 64)
	for _, word := range f[8:] {
		from, to, isRange := strings.Cut(strings.TrimPrefix(word, "["), "-") // 5, 0-5460, [5->-ID] or [5-<-ID]
		open := strings.HasPrefix(word, "[")
		last := to
		if open || !isRange {
			last = from
		}
		a, err1 := strconv.Atoi(from)
		b, err2 := strconv.Atoi(last)
		switch {
		case err1 != nil || err2 != nil || a > b || b >= slot.Count:
			return nil, errors.New("an invalid slot")
		case !open:
			m.Slots.Add(a, b)
		case strings.HasPrefix(to, ">"):
			m.Migrating[a] = strings.Trim(to, ">-]")
		default:
			m.Importing[a] = strings.Trim(to, "<-]")
		}
	}
	return m, nil
}
