package state

import (
	"redislab/lab/evidence/internal/address"
	"redislab/lab/view"
)

// Redirect is the address that a member of a cluster gives to clients for another one.
type Redirect struct {
	Addr    string // as in MOVED. Without a host, a client keeps the one that it has just used
	Fate    Fate
	Setting Quote // cluster-preferred-endpoint-type, if the evidence has it
}

// Fate is what the form of a Redirect does to a client.
type Fate int

// The fates.
const (
	Followed      Fate = iota
	NeedsBalancer      // it has no host, and the other member is on another one
	DeadEnd            // its host is "?", or it leads back to the same member
)

// RedirectTo returns where the node that gave a list of members sends clients for one of them.
func (s *Source) RedirectTo(m view.Member) Redirect {
	setting, _ := s.Node.Setting("cluster-preferred-endpoint-type")
	r, me := Redirect{Addr: m.Addr, Setting: setting.Quote}, s.Cluster.Me()
	host, port := address.Split(m.Addr)
	if port == "" || me == nil || HasNoAddress(m) {
		return r
	}
	ownHost, ownPort := address.Split(me.Addr)
	switch form := setting.Args[0]; {
	case form == "hostname" && m.HostName == "":
		r.Addr, r.Fate = "?:"+port, DeadEnd
	case form == "hostname":
		r.Addr = address.Join(m.HostName, port)
	case form == "unknown-endpoint" && port == ownPort:
		r.Addr, r.Fate = ":"+port, DeadEnd
	case form == "unknown-endpoint" && host != ownHost:
		r.Addr, r.Fate = ":"+port, NeedsBalancer
	}
	return r
}

// IsUnusedName reports whether an address has a host name that a member announces, but that no redirect gives.
func (st *State) IsUnusedName(addr string) (isAnnounced bool) {
	for _, s := range st.CurrentSnapshots() {
		for _, m := range s.Cluster.Members {
			if s.RedirectTo(m).Addr == addr {
				return false
			}
			_, port := address.Split(m.Addr)
			isAnnounced = isAnnounced || address.Join(m.HostName, port) == addr
		}
	}
	return isAnnounced
}
