package exercises_test

import "redislab/exercises/documents"

func sentinelClaims() []lessonClaims {
	return []lessonClaims{
		{documents.SentinelsID, buildSentinelsClaims()},
		{documents.FindTheMasterID, findTheMasterClaims()},
		{documents.SentinelMessagesID, sentinelMessagesClaims()},
		{documents.DeployID, deploySentinelsClaims()},
	}
}

const failoverCheck = "all sentinels name a new master"

func oldMasterIsDemoted(check string) claim {
	return claim{
		step: "return", teaches: "a sentinel tells the old master to replicate the new one",
		bug:  "a second master is left alone",
		file: "machine/sentinel/info.go", right: "wait := 4 * m.timing.PublishPeriod", extra: "return",
		check: check,
	}
}

func settingIsSaved() claim {
	return claim{
		step: "routine", teaches: "a sentinel saves a changed setting in its file by itself",
		bug:  "SENTINEL SET doesn't save",
		file: "machine/sentinel/command_set.go", right: "m.saveAndReplyOK(a)", extra: "a.OK(); return",
		late: true, check: "also in its file",
	}
}

func buildSentinelsClaims() []claim {
	return []claim{
		{
			step: "start", teaches: "a sentinel waits 30 seconds for a silent master by default",
			bug:  "the default is 3 seconds",
			file: "machine/sentinel/timing.go", after: `"DEFAULT-DOWN-AFTER"`, right: "30 * time.Second", wrong: "3 * time.Second",
			check: "every sentinel reports port",
		},
		{
			step: "ask", teaches: "a sentinel reads the replicas from the master's INFO",
			bug:  "the replicas in INFO are ignored",
			file: "machine/sentinel/info.go", right: "m.discoverReplica(inst.group, value)",
			check: "num-slaves 2",
		},
		{
			step: "kill", teaches: "the sentinels point the other replica at the new master",
			bug:  "the other replica keeps its dead master",
			file: "machine/sentinel/link.go", right: `host, port := "NO", "ONE"`,
			extra: "if master != nil { return true }",
			check: failoverCheck,
		},
		oldMasterIsDemoted("master_link_status"),
		{
			step: "return", teaches: "there are two masters for about ten seconds",
			bug:  "the old master is demoted after a minute",
			file: "machine/sentinel/info.go", right: "4 * m.timing.PublishPeriod", wrong: "time.Minute",
			check: "master_link_status",
		},
	}
}

func findTheMasterClaims() []claim {
	return []claim{
		{
			step: "address", teaches: "a sentinel gives the master's address",
			bug:  "a sentinel gives a replica's address",
			file: "machine/sentinel/command_query.go", right: "g.currentMasterAddr()",
			wrong: "append(slices.Clone(g.replicas), g.instance)[0].addr",
			late:  true, check: "sentinel-1 gives the address of node-1",
		},
		{
			step: "outage", teaches: "the sentinels wait for down-after-milliseconds",
			bug:  "a master without a connection is down at once",
			file: "machine/sentinel/down_detection.go", right: "m.silentFor(inst) > inst.downAfter",
			wrong: "m.silentFor(inst) > inst.downAfter || inst.link.disconnected", late: true,
			check: failoverCheck,
		},
		settingIsSaved(),
		{
			step: "routine", teaches: "sentinel ckquorum says whether a sentinel could fail over",
			bug:  "CKQUORUM counts no other sentinel",
			file: "machine/sentinel/command_query.go", after: "usable := ", right: "g.countUsableSentinels()", wrong: "1",
			late: true, check: "sentinel-1 has parallel-syncs 2",
		},
		{
			step: "ask-again", teaches: "after a failover, a sentinel gives the new address",
			bug:  "a sentinel gives the address of a former master",
			file: "machine/sentinel/command_query.go", right: "g.currentMasterAddr()",
			wrong: "append(slices.Clone(g.replicas), g.instance)[0].addr",
			late:  true, check: "sentinel-1 gives the address of",
		},
	}
}

func sentinelMessagesClaims() []claim {
	return []claim{
		{
			step: "links", teaches: "a sentinel opens a command link and a subscription link",
			bug:  "the second link doesn't subscribe",
			file: "machine/sentinel/link.go", right: `m.conns.sendOn(l.pubsubConn, inst, Subscribe, "SUBSCRIBE", helloChannel)`,
			check: "a cmd and a pubsub link",
		},
		{
			step: "hello", teaches: "sentinels find each other by their hellos",
			bug:  "hellos are ignored",
			file: "machine/sentinel/hello.go", right: "!strings.Contains(payload, m.myID)", wrong: "false",
			check: "num-other-sentinels 2",
		},
		{
			step: "hello", teaches: "a sentinel says hello every 2 s",
			bug:  "a sentinel says hello every 5 s",
			file: "machine/sentinel/periodic_commands.go", right: "m.now.Sub(inst.lastHelloSentAt) > m.timing.PublishPeriod",
			wrong: "m.now.Sub(inst.lastHelloSentAt) > 5*time.Second",
			check: "num-other-sentinels 2",
		},
		{
			step: "opinion", teaches: "one opinion is below the quorum of 2",
			bug:  "one opinion is enough",
			file: "machine/sentinel/down_detection.go", right: "agree >= g.Quorum", wrong: "true",
			check: "subjectively down, but no more",
		},
		{
			step: "opinion", teaches: "a sentinel pings each node every second",
			bug:  "a sentinel pings every 2 s",
			file: "machine/sentinel/periodic_commands.go", right: "min(inst.downAfter, t.PingPeriod)", wrong: "2 * t.PingPeriod",
			check: "subjectively down, but no more",
		},
		{
			step: "elect", teaches: "a majority elects the leader",
			bug:  "a sentinel's own vote is enough",
			file: "machine/sentinel/vote.go", right: "t.maxVotes < g.votesNeeded()", wrong: "t.maxVotes < 1",
			check: failoverCheck,
		},
		oldMasterIsDemoted("node-1 is an attached replica"),
	}
}

func deploySentinelsClaims() []claim {
	return []claim{
		{
			step: "replica-dies", teaches: "a dead replica is marked s_down",
			bug:  "only masters are marked",
			file: "machine/sentinel/down_detection.go", right: "m.isSubjectivelyDown(inst)",
			wrong: "m.isSubjectivelyDown(inst) && inst.role != Replica",
			check: "marks node-3 as s_down",
		},
		{
			step: "master-dies", teaches: "a master is objectively down once the quorum has missed it",
			bug:  "one sentinel is a quorum",
			file: "machine/sentinel/down_detection.go", right: "agree >= g.Quorum", wrong: "true",
			check: failoverCheck,
		},
		settingIsSaved(),
		{
			step: "majority", teaches: "two of four sentinels can't elect a leader",
			bug:  "only the living sentinels count",
			file: "machine/sentinel/vote.go", right: "t.maxVotes < g.votesNeeded()",
			wrong: "t.maxVotes < max(g.Quorum, g.countUsableSentinels()/2+1)", late: true,
			check: "no leader is elected",
		},
	}
}
