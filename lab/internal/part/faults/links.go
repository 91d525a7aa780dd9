package faults

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/base/lists"
	"redislab/lab/internal/faults/fault"
	"redislab/lab/internal/faults/faultlog"
	"redislab/lab/internal/part/audit"
	"redislab/lab/internal/part/fleet"
	"redislab/lab/internal/sockets/meter"
	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/lab/view/rule"
)

// linkRules returns the faults whose whole line is a rule of package rule, each before its twin for one direction.
func linkRules() []Fault {
	return []Fault{
		cut(), oneWay("cut", "FROM TO [CLASS]", "node-1 node-2 replication", fault.Menu{
			Key: "o", Label: text("cut one way", "单向切断"), Note: text("only what one side sends", "只切断一方发出的数据"),
		}),
		delay(), oneWay("delay", "FROM TO DURATION [CLASS]", "node-1 node-2 10ms", fault.Menu{}),
		drop(), oneWay("drop", "FROM TO PROBABILITY [CLASS]", "node-1 node-2 0.1", fault.Menu{}),
		bandwidth(), oneWay("bandwidth", "FROM TO SIZE [CLASS]", "node-1 node-2 1mb", fault.Menu{}),
	}
}

func cut() Fault {
	return linkRule(Fault{
		Name: "cut", Args: "NODE NODE [CLASS]", Help: text("block a link", "切断链路"),
		Needs: backend.CanFault, Events: []string{view.EventFault},
		Example: fault.Example{Topology: "one-to-many:1", Args: "master node-2", Changes: "links"},
		Menu: fault.Menu{
			Key: "c", Label: rule.Cut.Label(), Note: text("a link; its connections stay open", "双向；连接不关闭"),
		},
		Search: fault.Search{Weight: 3, HitsSentinels: true},
	})
}

func delay() Fault {
	return linkRule(Fault{
		Name: "delay", Args: "NODE NODE DURATION [CLASS]", Help: text("add latency", "增加延迟"),
		Needs:   backend.CanDelay,
		Example: fault.Example{Args: "node-1 client 200ms", Changes: "write", Then: "redis-cli -p node-1 set a 1"},
		Menu: fault.Menu{
			Key: "d", Label: rule.Delay.Label(), Note: text("every byte arrives later", "所有数据都延迟到达"),
			Question: text("How long is the delay?", "延迟多久？"),
		},
		Search: fault.Search{Weight: 2, HitsSentinels: true, Endings: []string{"* 20ms", "* 200ms", "* 1s", "* 3s"}},
	})
}

func drop() Fault {
	return linkRule(Fault{
		Name: "drop", Args: "NODE NODE PROBABILITY [CLASS]", Help: text("lose packets", "丢包"),
		Needs: backend.CanDelay, Chancy: true,
		Example: fault.Example{Topology: "one-to-many:1", Args: "node-1 node-2 0.1", Changes: "links"},
		Menu: fault.Menu{
			Key: "x", Label: rule.Drop.Label(), Note: text("packets; TCP resends them", "TCP 需要重传"),
			Question: text("What share of packets is lost?", "丢包率是多少？"),
		},
		Search: fault.Search{Weight: 1, HitsSentinels: true, Endings: []string{"* 0.1", "* 0.3", "* 0.6"}},
	})
}

func bandwidth() Fault {
	return linkRule(Fault{
		Name: "bandwidth", Args: "NODE NODE SIZE [CLASS]", Help: text("limit bytes per second", "限制每秒字节数"),
		Needs:   backend.CanDelay,
		Example: fault.Example{Topology: "one-to-many:1", Args: "node-1 node-2 1mb", Changes: "links"},
		Menu: fault.Menu{
			Key: "b", Label: rule.Bandwidth.Label(),
			Note: text("a link carries only so much a second", "限制链路每秒传输的字节数"), More: true,
			Question: text("How much does the link carry?", "带宽是多少？"),
		},
		Search: fault.Search{Weight: 2, Endings: []string{"* 1kb", "* 100kb", "* 10mb"}},
	})
}

func oneWay(twin, args, example string, menu fault.Menu) Fault {
	return linkRule(Fault{
		Name: twin + "-one-way", Args: args, Help: text("the same in one direction", "同上，只影响一个方向"),
		Needs: backend.CanOneWay, Menu: menu,
		Example: fault.Example{Topology: "one-to-many:1", Args: example, Changes: "links"},
	})
}

// linkRule fills in what the records of all rules share.
func linkRule(f Fault) Fault {
	f.IsRule, f.Undo, f.Meets, f.states = true, "heal NODE *", faultlog.Connections, linkStates()
	f.parse = func(args []string) (Run, error) { return parseLinkFault(append([]string{f.Name}, args...)) }
	rest := strings.Join(strings.Fields(f.Example.Args)[2:], " ")
	f.Example.Miss, f.Example.MissOn = f.Name+" node-3 node-2 "+rest, "one-to-many:2" // two replicas never talk
	return f
}

func isolate() Fault {
	return Fault{
		Name: "isolate", Args: "NODE [CLASS]", Help: text("cut it off from the other nodes", "与其他节点隔离"),
		Undo:  "heal NODE *",
		parse: parseIsolate, states: linkStates(), Needs: backend.CanFault, Meets: faultlog.Connections,
		Example: fault.Example{
			Topology: "one-to-many:1", Args: "node-2", Changes: "links", Miss: "isolate master", MissOn: "single",
		},
		Menu:   fault.Menu{Key: "i", Label: text("isolate", "隔离"), Note: text("from all other nodes", "与其他所有节点断开")},
		Search: fault.Search{Weight: 6, HitsSentinels: true},
	}
}

// linkStates is the rules that the network has.
func linkStates() []state {
	return []state{perLab[[]view.Fault]{
		key: "links", stage: BeforeNodes,
		save:    func(p *Part, _ fleet.Purpose) []view.Fault { return p.fleet.Faults() },
		check:   func(rules []view.Fault) error { return cmp.Or(lists.Map(rules, view.Fault.Validate)...) },
		restore: func(_ context.Context, p *Part, rules []view.Fault) error { return p.fleet.RestoreFaults(rules) },
		clear: func(ctx context.Context, p *Part) error {
			if len(p.fleet.Faults()) == 0 {
				return nil
			}
			return p.Heal(ctx)
		},
	}.state()}
}

// parseLinkFault parses a whole line such as "cut node-1 node-2 bus replication". A rule has at most one class, so
// the further classes begin where the longest rule ends.
func parseLinkFault(words []string) (Run, error) {
	for end := len(words) - 1; end > 0; end-- {
		rule, err := rule.ParseRule(strings.Join(words[:end], " "))
		if err == nil && rule.Class != view.AnyClass {
			return faultOnClasses(rule, words[end-1:])
		}
	}
	rule, err := rule.ParseRule(strings.Join(words, " "))
	if err != nil {
		return nil, err
	}
	return faultOnClasses(rule, nil)
}

func parseIsolate(args []string) (Run, error) {
	if len(args) == 0 {
		return nil, say.Errorf("want a node, and a class of links if only that is meant", "需要一个节点；只针对某类链路时，再加上类别")
	}
	return faultOnClasses(view.Fault{Kind: rule.Cut, From: args[0], To: rule.AnyNode}, args[1:])
}

// faultOnClasses returns the command that applies a rule to the named classes, or else to the rule's own.
func faultOnClasses(r view.Fault, names []string) (Run, error) {
	classes := lists.Map(names, func(name string) view.Class { return view.Class(name) })
	for _, class := range classes {
		r.Class = class
		if err := r.Validate(); err != nil {
			return nil, err
		}
	}
	apply := func(ctx context.Context, p *Part) error { return p.Apply(ctx, r, classes...) }
	return replyingOK(apply), r.Validate()
}

// meteredPlane is a FaultPlane that counts what its rules meet. On another plane, each link fault counts as struck.
type meteredPlane interface {
	Meter(rule.Rule) meter.Reader
}

// Apply applies a fault to some classes of links, and records it.
func (p *Part) Apply(ctx context.Context, f view.Fault, classes ...view.Class) error {
	if len(classes) == 0 {
		classes = []view.Class{f.Class}
	}
	f.Class = view.AnyClass
	entry := faultlog.Fault{Line: f.String(), Meets: faultlog.Connections, Duration: f.Delay}
	err := p.applyRule(&entry, f, classes...)
	if !slices.Contains(classes, view.AnyClass) {
		for _, class := range classes {
			entry.Line += " " + string(class)
		}
	}
	return p.audit.Record(ctx, entry, audit.FailsThroughAll, err)
}

// applyRule applies a fault to some classes of the links between its ends, and adds them to an entry for the record.
// It gives that entry a line with the real ends, but without the classes.
func (p *Part) applyRule(entry *faultlog.Fault, f view.Fault, classes ...view.Class) (err error) {
	asked := f
	asked.Class = classes[0]
	defer func() {
		if err != nil {
			err = say.Errorf("fault %q: %w", "故障 %q：%w", asked, err)
		}
	}()
	from, to, links, err := p.ResolveLinks(f.From, f.To)
	if err != nil {
		return err
	}
	f.From, f.To = from, to
	if need, ok := fleet.MissingCapability(p.fleet.Capabilities(), f); ok {
		return backend.Lacks(p.fleet.Backend(), need)
	}
	if f.Kind == rule.Cut && p.fleet.WasViewed() && len(p.fleet.Faults()) == 0 {
		p.fleet.View(p.fleet.Ctx) // islands count their writes from the last View, so take one now
	}
	plane, line := p.fleet.Backend().Faults(), f.String()
	for _, class := range classes {
		f.Class, asked.Class = class, class
		for _, ends := range links {
			one := f
			one.From, one.To = ends[0], ends[1]
			if err := plane.Apply(one); err != nil {
				return err
			}
			entry.Links = append(entry.Links, one)
			if plane, ok := plane.(meteredPlane); ok {
				entry.Meters = append(entry.Meters, plane.Meter(one))
			}
		}
		entry.Line, entry.Undo = line, "heal "+from+" "+to
		entry.OtherUndos = []string{"heal " + to + " " + from}
		p.fleet.Note("", view.EventFault, f.String(), map[string]string{"from": f.From, "to": f.To, "kind": string(f.Kind)})
	}
	return nil
}

// CutOneWay stops what from sends to to. The other direction keeps working.
func (p *Part) CutOneWay(ctx context.Context, from, to string, classes ...view.Class) error {
	return p.Apply(ctx, view.Fault{Kind: rule.Cut, From: from, To: to, OneWay: true}, classes...)
}
