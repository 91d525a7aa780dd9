package rules

import (
	"slices"

	"redislab/lab/base/lists"
	"redislab/lab/evidence/internal/state"
	"redislab/lab/say"
	"redislab/lab/view"
)

// neverFailsOver reports whether a member has cluster-replica-no-failover. Its redis.conf may be newer than nodes.conf.
func neverFailsOver(st *state.State, s *state.Source, m view.Member) bool {
	_, isInFile := noFailoverLine(st.ByKey[m.ID])
	return slices.Contains(m.Flags, "nofailover") || isInFile && s.Kind == state.ConfigSource
}

// heirsIn returns, by the ID of a master, the replicas that could replace it.
func heirsIn(st *state.State, s *state.Source) map[string][]view.Member {
	heirs := map[string][]view.Member{}
	for _, m := range s.Cluster.Members {
		if !hasSlots(m) && m.Health != view.HealthFail && !neverFailsOver(st, s, m) {
			heirs[m.MasterID] = append(heirs[m.MasterID], m)
		}
	}
	return heirs
}

func unprotectedMasters(st *state.State, s *state.Source) []match {
	heirs := heirsIn(st, s)
	isAlone := func(m view.Member) bool {
		return hasSlots(m) && len(heirs[m.ID]) == 0 && !state.IsDown(m) && !hasJustHad(st, state.NewMaster, s, m)
	}
	isBarred := func(m view.Member) bool {
		return neverFailsOver(st, s, m) && m.MasterID != "" && len(heirs[m.MasterID]) == 0
	}
	m := saying(s.Node, titlesOf(st, s, isAlone)).quoting(linesOf(s, isBarred)...)
	if len(m.quotes) > 0 {
		m.detail = say.Textf("These replicas have cluster-replica-no-failover: %s.",
			"这些从节点设置了 cluster-replica-no-failover：%s。", titlesOf(st, s, isBarred))
	}
	for _, member := range lists.Filter(s.Cluster.Members, isAlone) {
		m = m.about(append(m.nodes, st.ByKey[member.ID])...)
	}
	m.isOfCluster = true
	return matchIfAny(m, linesOf(s, isAlone))
}

// hostsOfCluster returns none for a cluster on a single host, which is taken for a test.
func hostsOfCluster(s *state.Source) (hosts []string) {
	for _, m := range s.Cluster.Members {
		hosts = state.AppendNew(hosts, hostOf(m))
	}
	if len(hosts) < 2 {
		return nil
	}
	return hosts
}

func shardsOnOneHost(st *state.State, s *state.Source) (all []match) {
	heirs, hasHosts := heirsIn(st, s), len(hostsOfCluster(s)) > 0
	for _, m := range s.Cluster.Members {
		host, own := hostOf(m), heirs[m.ID]
		if hasHosts && hasSlots(m) && host != "" && len(own) > 0 &&
			!slices.ContainsFunc(own, func(r view.Member) bool { return hostOf(r) != host }) {
			all = append(all, saying(st.TitleOf(m.ID), host).quoting(s.Members[m.ID], s.Members[own[0].ID]))
		}
	}
	return all
}

func crowdedHosts(_ *state.State, s *state.Source) (all []match) {
	masters := len(linesOf(s, hasSlots))
	for _, host := range hostsOfCluster(s) {
		if lines := linesOf(s, func(m view.Member) bool { return hasSlots(m) && hostOf(m) == host }); masters > 2 &&
			2*len(lines) >= masters {
			all = append(all, saying(host, len(lines), masters).quoting(lines...))
		}
	}
	return all
}
