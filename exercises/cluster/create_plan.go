package cluster

import (
	"context"
	"slices"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
)

// twoOnEachHostTopology returns six nodes that don't know each other, two on each host, listed by host.
func twoOnEachHostTopology() lab.Topology {
	nodes := lab.Cluster(6, 0).WithHosts("host-1", "host-1", "host-2", "host-2", "host-3", "host-3")
	plan, err := nodes.Planned(1)
	if err != nil {
		return nodes // the lesson's checks would show the problem
	}
	return plan.Unassembled().WithPorts(firstClusterPort)
}

func isPlanRefused(plan map[string]string) bool { return plan["refused"] != "" }

// expectPlanRequested expects that the learner has asked the lab for a plan of this kind during the step.
func expectPlanRequested(en, zh string, is func(fields map[string]string) bool) kit.Check {
	before := kit.Key[int]("plans before: " + en)
	c := expect.That(en, zh, func(_ context.Context, r *kit.Run) (string, error) {
		plans := requestedPlans(r)[before.Or(r, 0):]
		for _, e := range slices.Backward(plans) {
			if is(e.Fields) {
				return e.Text, nil
			}
		}
		return r.Say("%d plans", "%d 个方案", len(plans)), r.Errorf("none of them fits", "都不符合")
	})
	c.Begin = func(_ context.Context, r *kit.Run) error {
		before.Set(r, len(requestedPlans(r)))
		return nil
	}
	return c
}

// requestedPlans lists the plans that the lab was asked for.
func requestedPlans(r *kit.Run) []lab.Event {
	return slices.DeleteFunc(slices.Clone(r.Lab.Events()), func(e lab.Event) bool { return e.Kind != lab.EventPlan })
}

// expectSlotRanges expects this distribution of the slots.
func expectSlotRanges(want string) kit.Check {
	return expect.That("the slots are "+want, "槽的分配是 "+want,
		func(ctx context.Context, r *kit.Run) (string, error) {
			var seen []string
			for _, o := range r.Lab.View(ctx).SlotMap() {
				seen = append(seen, o.Slots.String()+" "+o.Node)
			}
			got := strings.Join(seen, ", ")
			if got != want {
				return got, r.Errorf("not %s", "不是 %s", want)
			}
			return got, nil
		}).In(expect.GossipWithin)
}

func answerWhatFiveNodesMake(context.Context, *kit.Run) (string, error) {
	_, err := lab.Cluster(5, 0).Planned(1)
	return expect.Either(err != nil, "refused", "two"), nil
}

func answerWhichBecomeMasters(_ context.Context, r *kit.Run) (string, error) {
	made, err := r.Lab.Topology().Planned(1)
	if err != nil {
		return "", err
	}
	return expect.Either(made.Nodes[1].Follows == "", "first", "each"), nil
}

func answerWhetherFourOnAHostWork(context.Context, *kit.Run) (string, error) {
	made, err := lab.Cluster(6, 0).WithHosts("a", "a", "a", "a", "b", "c").Planned(1)
	return expect.Either(len(made.Beside()) > 0, "no", "yes"), err
}
