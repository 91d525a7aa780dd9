package documents

import (
	"slices"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/message"
)

// findTheMasterLesson: the learner plays a client of Sentinel, before and after a failover.
func findTheMasterLesson() kit.Exercise {
	master := watchedMasterRole()
	victim := watchedVictimRole(master)
	askAddress := kit.At(sentinel1, "sentinel get-master-addr-by-name mymaster")
	hasCity := expect.Reply(master.String(), "1", "EXISTS", "city").
		Named(master.String()+" has the key city", master.String()+" 上有键 city")
	refusesGet := expect.Fails(sentinel1, "ERR unknown command", "GET", "name")
	noFaults := []kit.Need{expect.NoFaults}
	failoverNeeds := slices.Concat(noFaults, watchedFailoverNeeds(master, victim))
	laterRoles := []kit.Role{master, returningVictimRole(master)}
	laterNeeds := slices.Concat(failoverNeeds, []kit.Need{needSuccessor(victim, master)})
	return kit.Exercise{
		ID: FindTheMasterID, Chapter: ChapterID,
		Topology:  func() lab.Topology { return lab.Sentinel(3, 2) },
		ExtraTime: failoverWithin,
		Steps: []kit.Step{
			{
				Name:     "address",
				Roles:    []kit.Role{master},
				Needs:    slices.Concat(noFaults, watchedGroupNeeds(master), []kit.Need{expect.Running(sentinel1)}),
				Allowed:  kit.Allow("refuses"),
				Answer:   expect.Answer("forwards", expect.If(refusesGet, "refuses")),
				Commands: []kit.Cmd{kit.At(sentinel1, "get name"), askAddress, kit.At(master.String(), "set name king")},
				Checks:   []kit.Check{expectAddressOf(master), expectAnyKey(master.String())},
			},
			{
				Name:     "outage",
				Roles:    []kit.Role{master, victim},
				Needs:    failoverNeeds,
				Do:       expect.Sequence(shortenDownAfter, shortenFailovers),
				Commands: []kit.Cmd{kit.AtLab("kill " + victim.String()), cli(victim.String(), "set city paris")},
				Messages: []kit.Messages{kit.See(message.Promote).First(1)},
				Checks:   []kit.Check{expect.Down(victim.String()), expectSentinelFailover(victim)},
			},
			sentinelRoutineStep(laterRoles, laterNeeds),
			{
				Name:     "ask-again",
				Roles:    laterRoles,
				Needs:    laterNeeds,
				Commands: []kit.Cmd{askAddress, kit.At(master.String(), "set city paris")},
				Look:     []kit.Cmd{kit.At(master.String(), "get name")},
				Checks:   []kit.Check{expectAddressOf(master), expect.Provided(hasCity, othersCopy(master))},
			},
		},
	}
}
