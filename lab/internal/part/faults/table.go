package faults

import (
	"slices"
	"sync"

	"redislab/lab/backend"
	"redislab/lab/internal/faults/balancer"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
)

// Processes returns the faults of processes and machines, in the order of the help.
func Processes() []Fault {
	return []Fault{kill(), stop(), restart(), pause(), resume(), powerOff(), powerOn(), rollout(), repair()}
}

// Storage returns the faults of memory and disks.
func Storage() []Fault {
	return []Fault{fillMemory(), fillDisk(), slowDisk(), wipe(), checkAOF()}
}

// Network returns the faults of links, addresses and names.
func Network() []Fault {
	return append(linkRules(), isolate(), partition(), loseReply(), heal(), newIP(), takeIP(), dns(), endpoint())
}

// All returns every record. The help shows the last two among other commands.
func All() []Fault {
	return slices.Concat(Processes(), Storage(), Network(), []Fault{DataSet(), Advance()})
}

// sharedTable is the table of all labs. Records keep nothing themselves, and making them takes a tenth of a single
// node's start.
var sharedTable = sync.OnceValue(All)

// New returns the part for a fleet. loadKeys returns the keys that the lab's own loads check.
func New(fl *fleet.Fleet, a *audit.Part, loadKeys func() []string) *Part {
	p := &Part{fleet: fl, audit: a, table: sharedTable(), loadKeys: loadKeys}
	p.Endpoint = balancer.NewEndpoint(endpointHost{p}, fl.Life, fl.Publish)
	return p
}

// AddToLaunch gives a node that is about to start its view of the faults.
func (p *Part) AddToLaunch(n *fleet.Node, spec *backend.LaunchSpec) {
	spec.Answer = func(client, command string, hasKey func(pattern string) bool) backend.Answer {
		return p.nextCannedAnswer(n, client, command, hasKey)
	}
	spec.Own = p.handlers.find
	p.addDisk(n, spec)
}

// Check returns an error if no lab can begin with states that were read from outside.
func (s Saved) Check() error {
	for _, st := range statesOf(sharedTable()) {
		if err := st.check(s[st.key]); err != nil {
			return err
		}
	}
	return nil
}
