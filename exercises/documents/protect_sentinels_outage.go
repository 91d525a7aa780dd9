package documents

import (
	"context"

	"redislab/exercises/internal/program"
	"redislab/exercises/kit"
	"redislab/exercises/kit/expect"
)

// The lab tests what the learner has built with an outage. The checks carry it out, one move for each look, so it goes
// on after the learner has left and come back. A peek may only read, and so makes no move.

// masterOutage is how far that test has got.
type masterOutage struct {
	Victim     string // "" before the kill
	IsReplaced bool
	IsOver     bool // the victim has been started again
}

const (
	testOutage kit.Key[masterOutage] = "test-outage"

	outageKey, outageValue = "lab:before-the-kill", "kept"
)

// exceptDuringOutage returns a check that rests from the lab's kill until it holds again, so that the learner repairs
// nothing that only takes time. expectKilledMasterBack waits for it.
func exceptDuringOutage(c kit.Check) kit.Check {
	own := c
	c.Probe = func(ctx context.Context, r *kit.Run) (string, error) {
		plain, cancel := untraced(ctx)
		defer cancel()
		outage := testOutage.Or(r, masterOutage{})
		if outage.Victim != "" && (!outage.IsOver || !expect.Holds(plain, r, own)) {
			return r.Say("it held when the lab killed %s", "实验环境杀死 %s 时，这一条成立", outage.Victim), nil
		}
		return own.Probe(ctx, r)
	}
	return c
}

// expectFailoverAfterKill kills the master once all is built, and expects the sentinels to replace it.
func expectFailoverAfterKill(isBuilt kit.Check) kit.Check {
	isReplaced := aboutNamedMaster("", "", expectOutageSuccessor)
	return expect.That("the lab has killed the master, and the sentinels have replaced it", "实验环境杀死了主节点，哨兵已将它替换",
		func(ctx context.Context, r *kit.Run) (string, error) {
			if testOutage.Or(r, masterOutage{}).Victim == "" {
				if _, err := isBuilt.Probe(ctx, r); err != nil {
					return "", r.Errorf("the lab kills it once the checks above hold", "上面的检查都通过后，实验环境才会杀死它")
				}
				if err := killBuiltMaster(ctx, r); err != nil {
					return "", err
				}
			}
			return isReplaced.Probe(ctx, r)
		}).In(maxTimeout + failoverWithin)
}

// killBuiltMaster first writes a key, and fails until the replicas have it.
func killBuiltMaster(ctx context.Context, r *kit.Run) error {
	master, err := onlyMaster(ctx, r)
	if err != nil {
		return err
	}
	if _, err := expect.Ask(ctx, r, master, "SET", outageKey, outageValue); err != nil {
		return err
	}
	if _, err := probeEach(ctx, r, threeNodes(), hasOutageKey); err != nil {
		return r.Errorf("the replicas have yet to get a write", "从节点还没有收到写入")
	}
	if err := shortenFailovers(ctx, r); err != nil {
		return err
	}
	if err := r.Lab.Do(context.WithoutCancel(ctx), "kill "+master); err != nil {
		return err
	}
	testOutage.Set(r, masterOutage{Victim: master})
	return nil
}

func hasOutageKey(node string) kit.Check { return expect.Get(node, outageKey, outageValue) }

// expectOutageSuccessor judges the master that the sentinels name.
func expectOutageSuccessor(named string) kit.Check {
	return kit.Check{Probe: func(ctx context.Context, r *kit.Run) (string, error) {
		outage := testOutage.Or(r, masterOutage{})
		if named == outage.Victim && !outage.IsReplaced {
			if isRunning(r, named) { // the learner has started it too soon, so the test begins again
				testOutage.Set(r, masterOutage{})
			}
			return "", r.Errorf("%s is dead: give the sentinels their down-after time, 30 s by default",
				"%s 已被杀死：请等待哨兵判定它下线，默认需要 30 秒", named)
		}
		seen, err := expect.Role(named, "master").Probe(ctx, r)
		if err == nil {
			outage.IsReplaced = true
			testOutage.Set(r, outage)
		}
		return seen, err
	}}
}

// expectKilledMasterBack starts the old master from its file, and expects all to be as it was built.
func expectKilledMasterBack(isBuilt kit.Check) kit.Check {
	return expect.That("the old master has come back as a replica, and no data is lost", "旧的主节点以从节点身份恢复，数据没有丢失",
		func(ctx context.Context, r *kit.Run) (string, error) {
			outage := testOutage.Or(r, masterOutage{})
			if !outage.IsReplaced {
				return "", r.Errorf("the lab starts it after the failover", "故障转移之后，实验环境会启动它")
			}
			if err := endOutage(ctx, r, outage); err != nil {
				return "", err
			}
			id := outage.Victim
			master, err := namedWithoutProof(ctx, r, sentinel1)
			if err != nil {
				return "", err
			}
			if id != master && expect.Holds(ctx, r, expect.Role(id, "master")) {
				return "", r.Errorf("%s has restarted as a master: give the sentinels about ten seconds",
					"%s 以主节点身份重启了：请给哨兵十秒左右的时间", id)
			}
			isBack := allOf(expectSavedLogin(id), expect.Follows(id, master))
			if id == master { // after another failover
				isBack = expectSavedLogin(id)
			}
			seen, err := isBack.Probe(ctx, r)
			if err != nil {
				return seen, err
			}
			plain, cancel := untraced(ctx)
			defer cancel()
			if state, err := allOf(hasOutageKey(id), expectSavedLogin(master), isBuilt).Probe(plain, r); err != nil {
				return state, err
			}
			return seen, nil
		}).In(reconfigureTime)
}

func endOutage(ctx context.Context, r *kit.Run, outage masterOutage) error {
	if !outage.IsOver && !isRunning(r, outage.Victim) {
		if _, err := r.Lab.Exec(context.WithoutCancel(ctx), program.Server(outage.Victim).Line); err != nil {
			return err
		}
	}
	outage.IsOver = true
	testOutage.Set(r, outage)
	return nil
}
