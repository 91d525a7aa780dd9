package documents

import (
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/redis/go-redis/v9"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
	"redislab/lab"
	"redislab/lab/view"
	"redislab/node/redis/confline"
)

// reconfigureTime is how long sentinels may take to bring a node into line.
const reconfigureTime = time.Minute

func threeSentinels() []string { return []string{sentinel1, sentinel2, sentinel3} }

// leadingNodes returns the masters that have a replica. If there is none, it returns the running masters.
func leadingNodes(ctx context.Context, r *kit.Run) ([]string, error) {
	var followed, replicas []string
	running := runningOf(r, threeNodes()...)
	for _, id := range running {
		master, err := masterOf(ctx, r, id)
		if err != nil {
			return nil, err
		}
		if master != "" {
			replicas = append(replicas, id)
		}
		if slices.Contains(threeNodes(), master) {
			followed = append(followed, master)
		}
	}
	return firstFilled(without(followed, replicas...), without(running, replicas...)), nil
}

// needStartableSentinels needs files that a sentinel accepts. Appending can't repair them.
func needStartableSentinels(_ context.Context, r *kit.Run) error {
	for _, s := range r.Lab.Sentinels() {
		if s.State() == view.StateUp {
			continue
		}
		monitors := 0
		for line := range confline.All(s.Part().SavedConfig()) {
			if line.HasPrefix("sentinel monitor mymaster") {
				monitors++
			}
		}
		if monitors > 1 {
			return kit.Unmetf("%s can't start with two lines that monitor mymaster. To delete one, press /o and then e",
				"%s 的配置里有两行监控 mymaster，无法启动。要删除一行，请按 /o，再按 e", s.ID())
		}
	}
	return nil
}

// needMonitoring needs the running sentinels to monitor the master, with settings that allow a failover.
func needMonitoring(master kit.Role) kit.Need {
	return func(ctx context.Context, r *kit.Run) error {
		for _, id := range runningOf(r, threeSentinels()...) {
			fields, err := expect.SentinelMaster(ctx, r, id, lab.MyMaster)
			if err != nil && !redis.HasErrorPrefix(err, "No such master") {
				return err
			}
			unmet := monitoringMistake(r, id, master.In(r), fields)
			if unmet != nil {
				return unmet
			}
		}
		return nil
	}
}

// monitoringMistake judges a sentinel's reply to SENTINEL MASTER, and returns nil if all is well.
func monitoringMistake(r *kit.Run, sentinel, master string, fields map[string]string) *kit.Unmet {
	monitor := cli(sentinel, "sentinel monitor mymaster {host:"+master+"} {port:"+master+"} 2")
	if len(fields) == 0 {
		return kit.Unmetf("%s monitors no master named mymaster", "%s 没有监控名为 mymaster 的主节点", sentinel).
			RepairedBy(monitor)
	}
	watched := nodeAt(r, fields["ip"], fields["port"])
	quorum, _ := strconv.Atoi(fields["quorum"]) // the sentinel has checked the number
	switch {
	case watched != master:
		unmet := kit.Unmetf("%s monitors %s, but your master is at {addr:%s}", "%s 监控的是 %s，但你的主节点在 {addr:%s}",
			sentinel, watched, master)
		if isRunning(r, watched) {
			unmet = kit.Unmetf("%s monitors port %s, which is the replica %s. It must monitor the master, on port {port:%s}",
				"%s 监控的端口 %s 是从节点 %s。哨兵必须监控主节点，端口是 {port:%s}", sentinel, fields["port"], watched, master)
		}
		if fields["num-slaves"] != "0" { // it has been a master, so a failover may be under way
			unmet = unmet.Lasting(reconfigureTime)
		}
		return unmet.RepairedBy(cli(sentinel, "sentinel remove mymaster"), monitor)
	case quorum > len(threeSentinels()):
		return kit.Unmetf("%s has a quorum of %d, which three sentinels can't reach", "%s 的 quorum 是 %d，三个哨兵无法达到",
			sentinel, quorum).RepairedBy(cli(sentinel, "sentinel set mymaster quorum 2"))
	}
	return nil
}

// needPromotableReplica needs a replica that could replace the master, if that is down.
func needPromotableReplica(master kit.Role) kit.Need {
	return func(_ context.Context, r *kit.Run) error {
		if isRunning(r, master.In(r)) {
			return nil
		}
		for _, reasons := range r.Lab.WhyNoFailover(lab.MyMaster) {
			if !slices.ContainsFunc(reasons, func(why view.Reason) bool { return why.Rule == view.RuleNoReplica }) {
				return nil
			}
		}
		return kit.Unmetf("the sentinels know no replica that could replace %s", "哨兵找不到能接替 %s 的从节点", master).
			RepairedBy(program.Server(master.In(r))).Lasting(replicaPollTime)
	}
}

// replicaPollTime is long enough for a sentinel to ask a restarted replica for INFO.
const replicaPollTime = 15 * time.Second

// needSuccessor needs another master than the victim.
func needSuccessor(victim, master kit.Role) kit.Need {
	return func(_ context.Context, r *kit.Run) error {
		if victim.In(r) != master.In(r) || !isRunning(r, victim.In(r)) {
			return nil
		}
		return kit.Unmetf("%s is the master again, but this step needs another one", "%s 又成了主节点，但这一步需要另一个主节点", victim).
			RepairedBy(cli(sentinel1, "sentinel failover mymaster"))
	}
}
