package sentinel_test

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"redislab/node/machine/sentinel"
	"redislab/node/machine/sim"
	"redislab/node/redis/version"
)

// topology describes the servers and sentinels of a world.
type topology struct {
	seed                                              uint64
	sentinels, replicas, masters                      int
	quorum, downAfter, failoverTimeout, parallelSyncs int
	rebootDownAfter, syncTime                         int
	notify                                            bool
	speaks                                            version.Version
}

func parseTopology(args []string) topology {
	t := topology{seed: 1, sentinels: 3, replicas: 2, masters: 1, quorum: 2, downAfter: 5000, failoverTimeout: 60000, parallelSyncs: 1, syncTime: 100}
	for _, a := range args {
		key, value, _ := strings.Cut(a, "=")
		if v, err := version.Parse(value); key == "speaks" && err == nil {
			t.speaks = v
			continue
		}
		n, err := strconv.Atoi(value)
		if err != nil {
			panic(a)
		}
		switch key {
		case "seed":
			t.seed = uint64(n)
		case "scripts":
			t.notify = n != 0
		default:
			fields := map[string]*int{"sentinels": &t.sentinels, "replicas": &t.replicas, "masters": &t.masters, "quorum": &t.quorum,
				"down-after": &t.downAfter, "failover-timeout": &t.failoverTimeout, "parallel-syncs": &t.parallelSyncs,
				"reboot-down-after": &t.rebootDownAfter, "sync": &t.syncTime}
			if fields[key] == nil {
				panic(a)
			}
			*fields[key] = n
		}
	}
	return t
}

// deployment is a world of servers and sentinels.
type deployment struct {
	topology
	w         *sim.World
	disks     map[string]*sim.RedisDisk
	servers   []*sim.Host
	sentinels []*sim.Host
	replacer  *strings.Replacer
	onEvent   func(*sim.Host, sentinel.Event)
	onSave    func(*sim.Host, sentinel.State)
}

const loopbackIP = "127.0.0.1"

// newDeployment starts the servers, then the sentinels.
func newDeployment(t topology) *deployment {
	c := &deployment{topology: t, w: sim.New(t.seed), disks: map[string]*sim.RedisDisk{}}
	for m := range t.masters {
		master := ""
		for r := range t.replicas + 1 {
			name := strconv.Itoa(9001 + 100*m + r)
			d := &sim.RedisDisk{Priority: 100, Master: master, FullSyncDuration: ms(t.syncTime), RunID: strings.Repeat(strconv.Itoa(r+1), 40)}
			c.disks[name] = d
			h := sim.NewRedis(c.w, name, loopbackIP+":"+name, d)
			h.Start()
			c.servers = append(c.servers, h)
			if r == 0 {
				master = h.Addr
			}
		}
	}
	c.startWriteLoad()
	c.w.Run(2*time.Second + ms(t.syncTime))
	var names []string
	for i := range t.sentinels {
		name := "s" + strconv.Itoa(i+1)
		id := fmt.Sprintf("%dabcdef%033d", i+1, 0)
		names = append(names, id, "<"+name+">", id[:8], "<"+name+">")
		d := &sim.SentinelDisk{Lines: append([]string{"myid " + id}, t.lines()...), Config: sentinel.Config{Speaks: t.speaks}}
		d.OnEvent = func(h *sim.Host, e sentinel.Event) {
			if c.onEvent != nil {
				c.onEvent(h, e)
			}
		}
		d.OnSave = func(h *sim.Host, s sentinel.State) {
			if c.onSave != nil {
				c.onSave(h, s)
			}
		}
		h := sim.NewSentinel(c.w, name, loopbackIP+":"+strconv.Itoa(19001+i), d)
		h.Start()
		c.sentinels = append(c.sentinels, h)
	}
	c.replacer = strings.NewReplacer(names...)
	return c
}

func (t *topology) lines() []string {
	var lines []string
	for m := range t.masters {
		name := "m" + strconv.Itoa(m+1)
		lines = append(lines, fmt.Sprintf("monitor %s %s %d %d", name, loopbackIP, 9001+100*m, t.quorum),
			fmt.Sprintf("down-after-milliseconds %s %d", name, t.downAfter), fmt.Sprintf("failover-timeout %s %d", name, t.failoverTimeout),
			fmt.Sprintf("parallel-syncs %s %d", name, t.parallelSyncs), fmt.Sprintf("master-reboot-down-after-period %s %d", name, t.rebootDownAfter))
		if t.notify {
			lines = append(lines, "notification-script "+name+" notify.sh", "client-reconfig-script "+name+" reconfig.sh")
		}
	}
	return lines
}

// startWriteLoad makes every master write something, ten times a second.
func (c *deployment) startWriteLoad() {
	for _, h := range c.servers {
		if r, up := h.Process().(*sim.Redis); up && !h.Paused() {
			r.Write(10)
		}
	}
	c.w.After(100*time.Millisecond, c.startWriteLoad)
}

// replaceIDs replaces the IDs of sentinels by their names.
func (c *deployment) replaceIDs(s string) string { return c.replacer.Replace(s) }

func (c *deployment) disk(name string) *sim.RedisDisk { return c.disks[name] }

func (c *deployment) sentinel(name string) *sim.Sentinel {
	return c.w.FindHost(name).Process().(*sim.Sentinel)
}

// describeState reports who follows whom, and which master the sentinels have.
func (c *deployment) describeState() string {
	var b strings.Builder
	for _, h := range c.servers {
		r, up := h.Process().(*sim.Redis)
		switch {
		case !up:
			fmt.Fprintf(&b, "%s: down\n", h.Name)
		case r.IsMaster():
			fmt.Fprintf(&b, "%s: master\n", h.Name)
		default:
			master, ok := r.MasterStatus()
			fmt.Fprintf(&b, "%s: follows %s%s\n", h.Name, strings.TrimPrefix(master, loopbackIP+":"), map[bool]string{false: " (link down)"}[ok])
		}
	}
	for _, h := range c.sentinels {
		s, up := h.Process().(*sim.Sentinel)
		if !up {
			fmt.Fprintf(&b, "%s: down\n", h.Name)
			continue
		}
		v := s.Machine().View()
		fmt.Fprintf(&b, "%s: epoch %d", h.Name, v.CurrentEpoch)
		for _, m := range v.Masters {
			fmt.Fprintf(&b, "; %s %d %s, config epoch %d, voted in %d, replicas %d, sentinels %d", m.Name, m.Current.Port,
				strings.Join(m.Flags, ","), m.ConfigEpoch, m.VotedEpoch, len(m.Replicas), len(m.Sentinels))
		}
		b.WriteString("\n")
	}
	return strings.TrimRight(b.String(), "\n")
}

func ms(n int) time.Duration { return time.Duration(n) * time.Millisecond }
