package bus_test

import (
	"fmt"
	"strings"

	"redislab/node/redis/bus"
	"redislab/node/redis/slot"
)

func Example() {
	var own slot.Set
	own.Add(0, 5460)
	wire := bus.Append(nil, &bus.Packet{
		Type: bus.Ping, Sender: strings.Repeat("a", 40), Flags: bus.Master | bus.Myself, Port: 7001, BusPort: 17001, Slots: &own,
		Gossip: []bus.Gossip{{ID: strings.Repeat("b", 40), IP: "127.0.0.1", Port: 7002, BusPort: 17002, Flags: bus.Master | bus.PFail}},
	})
	p, used, err := bus.Parse(wire)
	fmt.Println(used, err)
	fmt.Println(p.Type, p.Port, p.Slots, p.Gossip[0].Port, p.Gossip[0].Flags&bus.PFail != 0)
	for _, s := range p.Sections(func(id string) string { return id[:4] }) {
		fmt.Println(s.Size, s.Name, s.Text)
	}
	// Output:
	// 2360 <nil>
	// ping 7001 0-5460 7002 true
	// 208 sender aaaa myself,master, epoch 0, latest 0, offset 0, cluster ok
	// 2048 slots 0-5460
	// 104 gossip bbbb master,fail?
}
