package cluster

import (
	"context"
	"fmt"
	"strings"

	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
)

func sixNodeIDs() []string { return []string{node1, node2, node3, "node-4", "node-5", "node-6"} }

// expectPlanRequested expects that the learner has asked redis-cli or the lab for a plan.
// A plan changes no node, so only the lab's records show it.
func expectPlanRequested() kit.Check {
	return expect.That("you have asked for a plan", "已查看方案", func(_ context.Context, r *kit.Run) (string, error) {
		for _, typed := range r.Lab.Scenario().Lines {
			if strings.Contains(typed.Line, "--cluster create ") {
				return "redis-cli --cluster create", nil
			}
		}
		for _, e := range r.Events() {
			if e.Kind == view.EventPlan && e.Fields["refused"] == "" {
				return e.Text, nil
			}
		}
		return "", r.Errorf("not done yet", "尚未执行")
	})
}

// expectBesideMaster plans six nodes on these hosts, and counts the replicas that share a host with their master.
func expectBesideMaster(hosts string, want int) kit.Check {
	return expect.That(fmt.Sprintf("replicas beside their master in a plan for hosts %s: %d", hosts, want),
		fmt.Sprintf("主机为 %s 时，方案中有 %d 个从节点与主节点同机", hosts, want),
		func(_ context.Context, r *kit.Run) (string, error) {
			made, err := lab.Cluster(6, 0).WithHosts(strings.Fields(hosts)...).Planned(1)
			if err != nil {
				return "", err
			}
			got := len(made.Beside())
			return r.Say("the plan for hosts %s puts %s on the same host as the master",
				"主机为 %s 时，方案让 %s 个从节点与主节点同机",
				hosts, kit.Count(got, "replica", "replicas")), expect.ErrorIf(r, got != want, "not %v", "不是 %v", want)
		})
}

// expectSlotRanges expects this distribution of the slots.
func expectSlotRanges(want string) kit.Check {
	return expect.Is("the slots are "+want, "槽的分配是 "+want, want,
		func(ctx context.Context, r *kit.Run) (string, error) {
			v, err := expect.ClusterNodes(ctx, r)
			if err != nil {
				return "", err
			}
			var seen []string
			for _, o := range v.SlotMap() {
				seen = append(seen, o.Slots.String()+" "+o.Node)
			}
			return strings.Join(seen, ", "), nil
		}).In(expect.GossipWithin)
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
