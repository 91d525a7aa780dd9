package diagnosis_test

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"redislab/lab"
	"redislab/lab/evidence/kinds"
	"redislab/lab/view"
	"redislab/lab/view/rule"
	"redislab/node/redis/event"
	"redislab/tui/internal/lesson/diagnosis"
)

// claim is a finding, seen against one moment.
type claim struct {
	*moment
	*truth
	diagnosis.Cause
	n *nodeTruth // the finding's main node; it has no ID if there is none
}

// states say when a finding about the present is true. It must have been so within cureTime.
var states = map[kinds.Kind]func(claim) bool{
	"suspended":      func(c claim) bool { return c.n.State == view.StatePaused },
	"stalled":        func(c claim) bool { return c.n.isUp() && (!c.isResponsive(c.n) || c.waitsInMigrate(c.n)) },
	"slow-disk":      func(c claim) bool { return c.Damage[c.n.id].Disk.Slow > 0 },
	"node-down":      func(c claim) bool { return c.allNodes(c.isMissed) },
	"failed-node":    func(c claim) bool { return c.allNodes(c.isMissed) },
	"dead-sentinels": func(c claim) bool { return c.some(c.isMissedSentinel) },
	"master-down":    func(c claim) bool { return c.isMissed(c.n) },
	"election":       func(c claim) bool { return c.isMissed(c.n) },
	"cooldown":       claim.hasHadElection,
	"no-majority":    claim.lacksVoters,
	"not-agreed":     claim.lacksVoters,
	"no-quorum":      claim.hasHighQuorum,
	"no-replica":     claim.lacksFitReplica,
	"old-data":       claim.lacksFitReplica,
	"tilt":           func(c claim) bool { return c.some(c.hasJustResumed) },
	"promotion":      func(c claim) bool { return c.isMissed(c.n) && c.hasSentinelEvent(event.AbortTimeout) },
	"slots-disagree": func(c claim) bool { return strings.Contains(c.Summary.En, " owns it, and ") }, // see phrases
	"stranger":       func(c claim) bool { return strings.Contains(c.Summary.En, " doesn't list ") },

	"unprotected-master": claim.lacksFitReplica,
	"sentinel-cut-off":   claim.failsSentinelPings,
	"sentinels-disagree": claim.sentinelsDisagree,
	"wrong-master": func(c claim) bool {
		return c.n.Image.Master != "" && c.some(func(s *nodeTruth) bool {
			return strings.Contains(s.setting("sentinel monitor"), strings.Replace(c.n.addr, ":", " ", 1))
		})
	},
	"bus-cut":      func(c claim) bool { return c.some(c.isMissed) },
	"silent-bus":   func(c claim) bool { return c.some(c.isMissed) },
	"cluster-down": func(c claim) bool { return c.some(func(n *nodeTruth) bool { return n.ClusterDown }) },
	"open-slot": func(c claim) bool {
		return c.some(func(n *nodeTruth) bool { return strings.Contains(n.Image.NodesConf, "[") })
	},

	"two-masters":   func(c claim) bool { return len(c.Cause.Nodes) == 2 && c.allNodes((*nodeTruth).isMaster) },
	"no-master":     func(c claim) bool { return !c.some((*nodeTruth).isMaster) && c.n.Image.Master != "" },
	"never-reached": claim.hasUnknownMaster,
	"writable-replica": func(c claim) bool {
		return c.someNode(func(n *nodeTruth) bool { return n.setting("replica-read-only") == "no" })
	},
	"keys-differ": func(c claim) bool {
		return c.someNode(c.hasOwnWrites) || c.someNode((*nodeTruth).hasMemoryLimit)
	},
	"link-down":     func(c claim) bool { return c.n.isUnlinked() || c.isReplicaImpaired(c.n) },
	"empty-replica": func(c claim) bool { return c.someNode((*nodeTruth).isUnlinked) },
	"replica-auth":  func(c claim) bool { return c.someNode(c.isLockedOut) },
	"sync-timeout":  claim.hasTroubledLink,
	"link-flaps":    claim.hasTroubledLink,
	"resync-loop":   claim.hasTroubledLink,
	"replica-lag":   func(c claim) bool { return c.hasTroubledLink() || c.listsGoneReplica() },

	"min-replicas":  claim.lacksGoodReplicas,
	"out-of-memory": func(c claim) bool { return c.n.hasMemoryLimit() && c.n.isMaster() },
	"small-replica": func(c claim) bool { return c.n.hasMemoryLimit() && !c.n.isMaster() },
	"save-failed":   func(c claim) bool { return c.someNode(c.cannotSave) },
	"aof-failed":    func(c claim) bool { return c.someNode(c.cannotSave) },
	"paused":        func(c claim) bool { return c.holdsWrites[c.n.id] },

	"client-noreplicas":  claim.hasLackedReplicas,
	"client-oom":         refusedWith("OOM"),
	"client-readonly":    refusedWith("READONLY"),
	"client-clusterdown": func(c claim) bool { return c.n.ClusterDown || refusedWith("CLUSTERDOWN")(c) },
	"client-refused":     func(c claim) bool { return c.n.isEnded() && c.some((*nodeTruth).isMaster) },
	"client-unreachable": func(c claim) bool {
		return slices.ContainsFunc(c.Links, func(r rule.Rule) bool { return r.Touches(c.n.id, lab.ClientEnd, rule.Client) })
	},
	"unexplained": func(c claim) bool {
		hasTwoMasters := len(c.Cause.Nodes) == 2 && c.allNodes((*nodeTruth).isMaster) && !c.some((*nodeTruth).hasSlots)
		return c.hasFailedWrites() || c.some((*nodeTruth).isUnlinked) || hasTwoMasters
	},
	"client-misconf": func(c claim) bool { return c.cannotSave(c.n) },
}

// pastEvents say when a finding about the past is true. They are judged when they appear.
var pastEvents = map[kinds.Kind]func(claim) bool{
	"empty-restart":    claim.hasRestartedWithLess,
	"old-snapshot":     claim.hasRestartedWithLess,
	"restarted-master": claim.hasRestartedWithLess,
	"aof-truncated":    claim.hasRestartedWithLess,
	"emptied":          func(c claim) bool { return c.hasLostWrites(c.n.id) },
	"flushed":          func(c claim) bool { return c.hasLostWrites(c.n.id) },
	"stale-promotion":  func(c claim) bool { return c.wasEver(c.n.id, (*nodeTruth).isMaster) },
	"lost-writes":      func(c claim) bool { return c.wasEver(c.n.id, (*nodeTruth).isMaster) },
	"backlog":          func(c claim) bool { return len(c.events(c.n.id, event.FullSync)) > 0 },
	"unexplained-loss": func(claim) bool { return true }, // isTrue checks that data is gone
	"undone-promotion": func(c claim) bool { return c.wasEver(c.n.id, (*nodeTruth).isMaster) && !c.n.isMaster() },
	"replaced-alive":   claim.wasSuspectedAlive,
	"manual-timeout": func(c claim) bool {
		return slices.ContainsFunc(c.lab.Events(), func(e view.Event) bool { return e.Fields["state"] == "timeout" })
	},
}

// phrases are statements that findings of several kinds make. Each gets the pattern's groups.
var phrases = map[*regexp.Regexp]func(c claim, groups []string) bool{
	regexp.MustCompile(`(node-\d) is (down|stopped)[,.]`): func(c claim, g []string) bool {
		return c.moment.Nodes[g[1]].isEnded()
	},
	regexp.MustCompile(`There is no master`): func(c claim, _ []string) bool { return !c.some((*nodeTruth).isMaster) },
	regexp.MustCompile(`(?i)writes (fail|get [A-Z]+|are refused)|All shards stop`): func(c claim, _ []string) bool {
		return c.hasFailedWrites()
	},
	regexp.MustCompile(`(node-\d)(?:[^.]*so it)? (refuses|rejects|holds back) writes`): func(c claim, g []string) bool {
		return !c.keepsTakingWrites(g[1])
	},
	regexp.MustCompile(`(node-\d) is a replica of itself`): func(c claim, g []string) bool {
		n := c.moment.Nodes[g[1]]
		return c.masterOf(n) == n
	},
	regexp.MustCompile(`(node-\d) has been promoted, but (node-\d) still replicates .* (node-\d)`): func(
		c claim, g []string,
	) bool {
		return c.moment.Nodes[g[1]].isMaster() && c.masterOf(c.moment.Nodes[g[2]]) == c.moment.Nodes[g[3]]
	},
	regexp.MustCompile(`(node-\d) doesn't answer, and nothing shows that another node took over`): func(
		c claim, g []string,
	) bool {
		return !c.some(func(n *nodeTruth) bool { return !n.hasSlots() && c.hasLeft(n, c.moment.Nodes[g[1]]) })
	},
	regexp.MustCompile(`(node-\d) (kept acknowledging writes while|was replaced while)`): func(c claim, g []string) bool {
		return slices.ContainsFunc(c.moments, func(m *moment) bool { return m.Nodes[g[1]].isMaster() && len(m.Links) > 0 })
	},
	regexp.MustCompile(`(node-\d) is cut off`): func(c claim, g []string) bool {
		isCut := func(r rule.Rule) bool { return r.Kind == rule.Cut }
		return c.moment.Nodes[g[1]].isUp() && slices.ContainsFunc(c.Links, isCut)
	},
	regexp.MustCompile(`with its master, (node-\d)\. That address refuses`): func(c claim, g []string) bool {
		master := c.moment.Nodes[g[1]]
		return master.isEnded() && !master.IsPoweredOff
	},
	regexp.MustCompile(`(node-\d) can't sync .* refuses its login`): func(c claim, g []string) bool {
		return c.isLockedOut(c.moment.Nodes[g[1]])
	},
	regexp.MustCompile(`former master (node-\d)`): func(c claim, g []string) bool {
		return c.wasEver(g[1], func(n *nodeTruth) bool { return n.isMaster() && len(n.inMemory()) > 0 })
	},
	regexp.MustCompile(`(node-\d) and (node-\d) are both masters.*Each accepts writes`): func(c claim, g []string) bool {
		a, b := c.moment.Nodes[g[1]].inMemory(), c.moment.Nodes[g[2]].inMemory()
		return a.without(b) > 0 && b.without(a) > 0
	},
	regexp.MustCompile(`(node-\d) is frozen`): func(c claim, g []string) bool {
		return c.moment.Nodes[g[1]].State == view.StatePaused
	},
	regexp.MustCompile(`(node-\d) has lost power`): func(c claim, g []string) bool {
		return c.moment.Nodes[g[1]].IsPoweredOff
	},
	regexp.MustCompile(`(sentinel-\d) aborted the failover`): func(c claim, g []string) bool {
		return slices.ContainsFunc(c.events(g[1], event.Sentinel), func(e view.Event) bool {
			return strings.HasPrefix(e.Fields["name"], "-failover-abort")
		})
	},
	regexp.MustCompile(`(node-\d) doesn't list (node-\d) as a member`): func(c claim, g []string) bool {
		own := c.moment.Nodes[g[2]].ownLine()
		return len(own) > 0 && !strings.Contains(c.moment.Nodes[g[1]].Image.NodesConf, own[0])
	},
	regexp.MustCompile(`slot (\d+): (node-\d) says that (node-\d) owns it, and (node-\d) says that (node-\d)`): func(
		c claim, g []string,
	) bool {
		return c.ownerFor(g[2], g[1]) == g[3] && c.ownerFor(g[4], g[1]) == g[5]
	},
	regexp.MustCompile(`only after (\w+) of silence \(([\w-]+)\)`): func(c claim, g []string) bool {
		d, _ := time.ParseDuration(g[1])
		return strings.Contains(c.lab.Topology().Text+" ", g[2]+"="+strconv.FormatInt(d.Milliseconds(), 10)+" ")
	},
	regexp.MustCompile(`(\w+-\d) reaches (\d) of (\d) (sentinels|masters)`): claim.countsVoters,
	regexp.MustCompile(`(node-\d): replica-priority is 0`): func(c claim, g []string) bool {
		return c.moment.Nodes[g[1]].setting("replica-priority") == "0"
	},
	regexp.MustCompile(`(node-\d): unreachable`): func(c claim, g []string) bool {
		return c.isMissed(c.moment.Nodes[g[1]])
	},
	regexp.MustCompile(`(node-\d) hasn't synced since it started`): func(c claim, g []string) bool {
		return !c.moment.Nodes[g[1]].Image.HadLink
	},
}

// isTrue judges a finding by what really happened. isNew says that it has just appeared.
func (r *run) isTrue(found diagnosis.Cause, isNew bool) (isTrue, isJudged bool) {
	claimAt := func(m *moment) claim {
		return claim{m, &r.truth, found, cmp.Or(m.Nodes[cmp.Or(found.Nodes...)], new(nodeTruth))}
	}
	happened := pastEvents[found.Kind]
	if strings.Contains(found.Summary.En, "shut down before a replica had caught up") {
		happened = claim.hasStoppedAhead
	}
	if happened != nil {
		if !isNew {
			return true, true
		}
		c := claimAt(r.truth.record(r.patient))
		isGone := r.isDataGone(c.moment) || c.n.isMaster() && c.hasLostWrites(c.n.id) // that master may be frozen
		return happened(c) && c.phrasesHold() && (!found.IsLoss || isGone), true
	}
	holds := states[found.Kind]
	if holds == nil {
		return false, false
	}
	isTrueAt := func(m *moment) bool { return holds(claimAt(m)) && claimAt(m).phrasesHold() }
	return r.truth.heldWithin(cureTime, isTrueAt) || isTrueAt(r.truth.record(r.patient)), true
}

// isDataGone reports whether an acknowledged write is missing on its master, or on all nodes that run.
func (r *run) isDataGone(m *moment) bool {
	acked, running := r.truth.ackedBetween(0, m.acked), writeSet{}
	for _, n := range m.Nodes {
		maps.Copy(running, n.inMemory())
	}
	return acked.without(running)+r.truth.typed.without(running) > 0 || acked.without(r.served(m)) > 0
}

// troubleWords are the ways in which a summary can say that something is wrong.
var troubleWords = regexp.MustCompile(`(?i)n't|\b(no|not|nothing|never|only|but|although|without|down|fewer|paused|` +
	`holds back|refus\w+|lost|fail\w*|timed out|half moved|split brain|disagree|behind|again|erased|replaced|TILT|` +
	`keeps|missing|answered|more than|full resync|several times|itself|accepts writes|writable|cut short|same offset)\b`)

func (c claim) phrasesHold() bool {
	if !troubleWords.MatchString(c.Summary.En) {
		return false
	}
	for pattern, holds := range phrases {
		for _, groups := range pattern.FindAllStringSubmatch(c.Summary.En, -1) {
			if !holds(c, groups) {
				return false
			}
		}
	}
	return true
}

func (c claim) someNode(is func(*nodeTruth) bool) bool {
	return slices.ContainsFunc(c.Cause.Nodes, func(id string) bool { return is(c.moment.Nodes[id]) })
}

func (c claim) allNodes(is func(*nodeTruth) bool) bool {
	return len(c.Cause.Nodes) > 0 && !c.someNode(func(n *nodeTruth) bool { return !is(n) })
}

func (c claim) wasEver(id string, is func(*nodeTruth) bool) bool {
	return slices.ContainsFunc(c.moments, func(m *moment) bool { return is(m.Nodes[id]) })
}

func refusedWith(prefix string) func(claim) bool {
	return func(c claim) bool {
		last := c.lastRefusal(c.n.id, prefix)
		return last.After(c.at) || !last.IsZero() && strings.HasPrefix(c.Summary.En, "Since it started")
	}
}

// previous returns the last moment that is at least a second older than the claim's, or nil.
func (c claim) previous() *moment {
	for _, m := range slices.Backward(c.moments) {
		if c.at.Sub(m.at) >= time.Second {
			return m
		}
	}
	return nil
}

// hasFailedWrites reports whether the load has just been refused, or has got nothing through.
func (c claim) hasFailedWrites() bool {
	before := c.previous()
	return before != nil && (before.acked == c.moment.acked || c.hasRefusalSince(before.at))
}

// keepsTakingWrites reports whether a master has just got new writes, while the load has had no error.
func (c claim) keepsTakingWrites(id string) bool {
	before, n := c.previous(), c.moment.Nodes[id]
	if before == nil {
		return true // nothing shows otherwise
	}
	return n.isMaster() && n.inMemory().without(before.Nodes[id].inMemory()) > 0 && !c.hasFailedWrites()
}

// hasLeft reports whether a node is a master whose process has been the replica of another node.
func (c claim) hasLeft(n, master *nodeTruth) bool {
	hasFollowed := false
	for _, m := range c.moments {
		if then := m.Nodes[n.id]; m.at.Before(c.at) && !then.isMaster() {
			hasFollowed = !then.isEnded() && then.Image.Master == master.addr && then.Image.HadLink
		}
	}
	return n.isUp() && n.isMaster() && hasFollowed
}

// hasOwnWrites includes a write to a replica whose reply was lost.
func (c claim) hasOwnWrites(n *nodeTruth) bool {
	master := c.masterOf(n)
	return n.inMemory().overlaps(c.typed) || (master != nil && n.inMemory().without(master.inMemory()) > 0)
}

func (c claim) hasUnknownMaster() bool {
	return c.some(func(n *nodeTruth) bool { return n.Image.Master != "" && c.masterOf(n) == nil })
}

func (n *nodeTruth) isUnlinked() bool { return n.Image.Master != "" && !n.Image.IsLinked }

func (n *nodeTruth) hasMemoryLimit() bool { return cmp.Or(n.setting("maxmemory"), "0") != "0" }

func (c claim) isMissedSentinel(n *nodeTruth) bool { return n.isSentinel() && c.isMissed(n) }

func (c claim) hasSentinelEvent(name string) bool {
	return slices.ContainsFunc(c.lab.Events(), func(e view.Event) bool { return e.Fields["name"] == name })
}

// hasJustResumed reports whether a running sentinel was frozen within the time that TILT lasts.
func (c claim) hasJustResumed(n *nodeTruth) bool {
	const tiltTime = 30 * time.Second
	return n.isSentinel() && n.isUp() && slices.ContainsFunc(c.moments, func(m *moment) bool {
		return m.Nodes[n.id].State == view.StatePaused && c.at.Sub(m.at) <= tiltTime
	})
}

// ownerFor returns the owner of a slot by a node's nodes.conf.
func (c claim) ownerFor(id, slot string) string {
	number, _ := strconv.Atoi(slot)
	for line := range strings.Lines(c.moment.Nodes[id].Image.NodesConf) {
		words := strings.Fields(line)
		for _, slots := range words[min(len(words), wordsBeforeSlots):] {
			from, to, _ := strings.Cut(slots, "-")
			first, err := strconv.Atoi(from)
			last, _ := strconv.Atoi(cmp.Or(to, from))
			for _, n := range c.moment.Nodes {
				if err == nil && first <= number && number <= last && strings.HasPrefix(words[1], n.addr+"@") {
					return n.id
				}
			}
		}
	}
	return ""
}

func isVoter(n *nodeTruth) bool {
	return n.isSentinel() || n.hasSlots() || n.isEnded() && ownSlots.Match(n.Files["nodes.conf"])
}

var ownSlots = regexp.MustCompile(`myself,master.* connected \d`)

// lacksVoters reports whether some voter misses another one, or some sentinels miss the master while others don't.
func (c claim) lacksVoters() bool {
	return c.some(func(n *nodeTruth) bool { return isVoter(n) && (c.isMissed(n) || c.isImpaired(n, c.n)) })
}

// countsVoters checks "NODE reaches SOME of ALL". A slow or lossy link may count either way.
func (c claim) countsVoters(groups []string) bool {
	speaker, reached := c.moment.Nodes[groups[1]], int(groups[2][0]-'0')
	isCut := func(n *nodeTruth) bool {
		return slices.ContainsFunc(c.Links, func(r rule.Rule) bool {
			return r.Kind == rule.Cut && n != speaker && r.Touches(speaker.id, n.id, r.Class)
		})
	}
	surely := c.count(func(n *nodeTruth) bool { return isVoter(n) && !c.isImpaired(speaker, n) && !c.waitsInMigrate(n) })
	maybe := c.count(func(n *nodeTruth) bool { return isVoter(n) && n.isUp() && !isCut(n) })
	return surely <= reached && reached <= maybe && int(groups[3][0]-'0') <= c.count(isVoter)
}

// failsSentinelPings includes a node that has missed a change of the password.
func (c claim) failsSentinelPings() bool {
	hasOtherPassword := func(s *nodeTruth) bool {
		_, password, _ := strings.Cut(s.setting("sentinel auth-pass"), " ")
		return s.isSentinel() && s.isUp() && password != c.n.setting("requirepass") && password != c.n.setting("masterauth")
	}
	return c.n.isUp() && (c.isMissed(c.n) || c.holdsWrites[c.n.id] || c.cannotSave(c.n) || c.some(hasOtherPassword))
}

func (c claim) hasHighQuorum() bool {
	return c.some(func(n *nodeTruth) bool {
		words := strings.Fields(n.setting("sentinel monitor"))
		return len(words) > 0 && int(words[len(words)-1][0]-'0') > c.count((*nodeTruth).isSentinel)
	})
}

func (c claim) sentinelsDisagree() bool {
	named := map[string]bool{}
	for _, n := range c.moment.Nodes {
		if words := strings.Fields(n.setting("sentinel monitor")); len(words) > 0 {
			named[words[2]] = true
		}
	}
	return len(named) > 1
}

// lacksFitReplica reports whether something is wrong with each replica of the main node.
func (c claim) lacksFitReplica() bool {
	return !c.some(func(r *nodeTruth) bool {
		isBarred := r.setting("replica-priority") == "0" || r.setting("cluster-replica-no-failover") == "yes"
		isMissed := c.holdsWrites[r.id] || c.some(func(o *nodeTruth) bool {
			return o != c.n && o.isUp() && c.isImpaired(r, o)
		})
		return c.masterOf(r) == c.n && !isBarred && !isMissed && r.Image.IsLinked
	})
}

func (c claim) isReplicaImpaired(r *nodeTruth) bool {
	master := c.masterOf(r)
	return master != nil && c.isImpaired(r, master)
}

// hasTroubledLink reports whether one of the nodes, or one of their replicas, doesn't replicate as it should.
func (c claim) hasTroubledLink() bool {
	return c.some(func(r *nodeTruth) bool {
		isNamed := c.someNode(func(n *nodeTruth) bool { return n == r || n == c.masterOf(r) })
		return isNamed && (r.isUnlinked() || c.isReplicaImpaired(r) || c.holdsWrites[r.id]) || r.IsPoweredOff
	})
}

// listsGoneReplica reports whether a former replica of the main node has ended or left it behind a fault.
func (c claim) listsGoneReplica() bool {
	return c.n.isMaster() && len(c.Links) > 0 && c.some(func(r *nodeTruth) bool {
		isGone := r.isEnded() || r.Image.Master != c.n.addr
		return isGone && c.wasEver(r.id, func(then *nodeTruth) bool { return then.Image.Master == c.n.addr })
	})
}

func (c claim) isLockedOut(r *nodeTruth) bool {
	master := c.masterOf(r)
	return master != nil && r.isUnlinked() && r.setting("masterauth") != master.setting("requirepass")
}

// hasHadElection reports whether the main node is missed, and votes about it are possible.
func (c claim) hasHadElection() bool {
	isInCluster := c.some((*nodeTruth).hasSlots)
	return c.isMissed(c.n) && (isInCluster || c.hasSentinelEvent(event.VoteForLeader))
}

// hasLackedReplicas includes a write that reached a frozen or cut-off master after its client had given up.
func (c claim) hasLackedReplicas() bool {
	wasAway := slices.ContainsFunc(c.moments, func(m *moment) bool { return m.isMissed(m.Nodes[c.n.id]) })
	isCount := strings.HasPrefix(c.Summary.En, "Since it started")
	return refusedWith("NOREPLICAS")(c) || isCount && wasAway && c.n.setting("min-replicas-to-write") != ""
}

func (c claim) lacksGoodReplicas() bool {
	wanted, _ := strconv.Atoi(c.n.setting("min-replicas-to-write"))
	return c.n.isMaster() && wanted > c.count(func(r *nodeTruth) bool {
		return c.masterOf(r) == c.n && r.Image.IsLinked && !c.isImpaired(r, c.n)
	})
}

// waitsInMigrate reports whether a node moves a slot over a link that doesn't work.
func (c claim) waitsInMigrate(n *nodeTruth) bool {
	return strings.Contains(n.Image.NodesConf, "->-") && c.isMissed(n)
}

// cannotSave reports whether a node's disk is full, or the last save of its last process has failed. A replica ends
// itself then.
func (c claim) cannotSave(n *nodeTruth) bool {
	hasFailed := false
	for _, e := range c.lab.Events() {
		if e.Node == n.id && !e.At.After(c.at) && (e.Kind == event.SaveEnd || e.Kind == view.EventStarted) {
			hasFailed = e.Fields["ok"] == "false"
		}
	}
	return hasFailed || c.Damage[n.id].Disk.Full
}

// hasLostWrites reports whether a node has ever had fewer of its writes than just before.
func (c claim) hasLostWrites(id string) bool {
	had := writeSet{}
	for _, m := range c.moments {
		if n := m.Nodes[id]; !n.isEnded() {
			if had.without(n.inMemory()) > 0 {
				return true
			}
			had = n.inMemory()
		}
	}
	return false
}

// hasStoppedAhead reports whether the main node was stopped, and has had a replica that it couldn't reach.
func (c claim) hasStoppedAhead() bool {
	wasShutDown := slices.ContainsFunc(c.moments, func(m *moment) bool { return m.holdsWrites[c.n.id] }) && c.n.isEnded()
	wasStopped := wasShutDown || len(c.events(c.n.id, view.EventStopped)) > 0
	return wasStopped && slices.ContainsFunc(c.moments, func(m *moment) bool {
		return m.some(func(r *nodeTruth) bool { return r.Image.Master == c.n.addr && m.isImpaired(r, m.Nodes[c.n.id]) })
	})
}

// hasRestartedWithLess reads the events too, since a restart ends and starts a running node between two moments.
func (c claim) hasRestartedWithLess() bool {
	hasEnded := c.wasEver(c.n.id, (*nodeTruth).isEnded) || len(c.events(c.n.id, view.EventStopped)) > 0 ||
		len(c.events(c.n.id, view.EventKilled)) > 0
	return hasEnded && c.hasLostWrites(c.n.id)
}

// wasSuspectedAlive reports whether another node considered the main node down while it was a running master.
func (c claim) wasSuspectedAlive() bool {
	return slices.ContainsFunc(c.lab.Events(), func(e view.Event) bool {
		isOfSentinel := e.Fields["name"] == event.SDown && e.Fields["addr"] == c.n.addr
		isOfCluster := (e.Kind == event.ClusterPFail || e.Kind == event.ClusterFail) && e.Fields["node"] == c.n.id
		return (isOfSentinel || isOfCluster) && slices.ContainsFunc(c.moments, func(m *moment) bool {
			return m.at.Sub(e.At).Abs() <= momentPeriod && m.Nodes[c.n.id].isMaster()
		})
	})
}
