package sentinel

import (
	"strconv"
	"strings"
	"time"
)

// handleInfo processes an instance's INFO: its role, the master that it follows and, for a master, its replicas.
func (m *Machine) handleInfo(inst *instance, info string) {
	inst.lastInfoText = info
	role := m.parseInfo(inst, info)
	inst.lastInfoAt = m.now
	if role != inst.reportedRole {
		m.recordRoleChange(inst, role)
	}
	if m.tiltActive || inst.role != Replica {
		return
	}
	switch role {
	case Master:
		m.handleReplicaAsMaster(inst)
	case Replica:
		m.abortStuckHandover(inst)
		m.fixReplicaConfig(inst)
		m.trackReconfProgress(inst)
	}
}

// parseInfo reads the lines of INFO that matter. It returns the reported role, or 0 if there is none.
func (m *Machine) parseInfo(inst *instance, info string) (role Role) {
	inst.masterLinkDownFor = 0
	for line := range strings.SplitSeq(info, "\r\n") {
		key, value, ok := strings.Cut(line, ":")
		if !ok {
			continue
		}
		switch {
		case key == "run_id" && isValidRunID(value):
			m.recordRunID(inst, value)
		case key == "role" && value == "master":
			role = Master
		case key == "role" && value == "slave":
			role = Replica
		case key == "master_link_down_since_seconds":
			n, _ := strconv.ParseInt(value, 10, 64)
			inst.masterLinkDownFor = time.Duration(n) * time.Second
		case key == "master_failover_state" && m.cfg.Speaks.Offers(coordinatedSince):
			m.recordHandoverState(inst, value)
		case inst.role == Master && len(key) > 5 && key[:5] == "slave" && key[5] >= '0' && key[5] <= '9':
			m.discoverReplica(inst.group, value)
		case role == Replica:
			m.readReplicaInfo(inst, key, value)
		}
	}
	return role
}

func (m *Machine) readReplicaInfo(inst *instance, key, value string) {
	switch key {
	case "master_host":
		if !strings.EqualFold(value, inst.masterHost) {
			inst.masterHost, inst.masterChangedAt = value, m.now
		}
	case "master_port":
		if port := atoi(value); port != inst.masterPort {
			inst.masterPort, inst.masterChangedAt = port, m.now
		}
	case "master_link_status":
		inst.masterLinkUp = strings.EqualFold(value, "up")
	case "slave_priority":
		inst.priority = atoi(value)
	case "slave_repl_offset":
		inst.offset = parseEpoch(value)
	case "replica_announced":
		inst.announced = atoi(value) != 0
	}
}

// recordRunID records an instance's run ID. A new one means that the instance has restarted.
func (m *Machine) recordRunID(inst *instance, runID string) {
	if inst.runID != "" && inst.runID != runID {
		m.emitEvent(Notice, "+reboot", inst, "")
		if inst.role == Master && inst.group.RebootDownAfter != 0 {
			inst.rebooted, inst.rebootSince = true, m.now
		}
	}
	inst.runID = runID
}

// discoverReplica processes a replica that a master lists: "slave0:ip=127.0.0.1,port=9002,state=online,…", or in old versions
// "slave0:127.0.0.1,9002,…".
func (m *Machine) discoverReplica(g *masterGroup, value string) {
	var host, port string
	if strings.Contains(value, "ip=") {
		for field := range strings.SplitSeq(value, ",") {
			switch k, v, _ := strings.Cut(field, "="); k {
			case "ip":
				host = v
			case "port":
				port = v
			}
		}
	} else if words := strings.Split(value, ","); len(words) >= 3 {
		host, port = words[0], words[1]
	}
	if host == "" || port == "" {
		return
	}
	if r := m.addReplica(g, host, atoi(port)); r != nil {
		m.emitEvent(Notice, "+slave", r, "")
		m.requestSave()
	}
}

// recordRoleChange records the role that an instance reports now. The event begins with "+" if we want the instance to have this role.
func (m *Machine) recordRoleChange(inst *instance, role Role) {
	inst.reportedRole, inst.roleSince = role, m.now
	name, word := "-role-change", "slave"
	if role == inst.role {
		name = "+role-change"
	}
	if role == Master {
		word = "master"
	}
	if role == Replica {
		inst.masterChangedAt = m.now
	}
	m.emitEvent(Verbose, name, inst, " new reported role is %s", word)
}

// handleReplicaAsMaster handles a replica that says it is a master. It may be the one that is being promoted. Otherwise we make it a replica
// again, but not at once: our own configuration may be outdated.
func (m *Machine) handleReplicaAsMaster(inst *instance) {
	g := inst.group
	if inst.promoted && g.inProgress && g.state == WaitPromotion {
		m.handlePromotion(g, inst)
		return
	}
	wait := 4 * m.timing.PublishPeriod
	if !inst.promoted && m.masterLooksHealthy(g) && inst.noDownFor(m.now, wait) && m.now.Sub(inst.roleSince) > wait {
		if m.sendSlaveOf(inst, &g.addr) {
			m.emitEvent(Notice, "+convert-to-slave", inst, "")
		}
	}
}

// fixReplicaConfig makes a replica follow our master if it has followed another one for too long.
func (m *Machine) fixReplicaConfig(inst *instance) {
	if g := inst.group; inst.masterPort != g.addr.Port || !m.sameHost(g.addr, inst.masterHost) {
		m.fixConfigAfterTimeout(inst, inst.masterChangedAt)
	}
}

// fixConfigAfterTimeout makes a replica follow our master once failover-timeout has passed since its configuration went wrong.
func (m *Machine) fixConfigAfterTimeout(inst *instance, since time.Time) {
	g := inst.group
	wait := g.FailoverTimeout
	if m.masterLooksHealthy(g) && inst.noDownFor(m.now, wait) && m.now.Sub(since) > wait {
		if m.sendSlaveOf(inst, &g.addr) {
			m.emitEvent(Notice, "+fix-slave-config", inst, "")
		}
	}
}

// trackReconfProgress tracks the progress of a replica that was told to follow the new master.
func (m *Machine) trackReconfProgress(inst *instance) {
	target := inst.group.promotedReplica
	if inst.reconfSent && target != nil && inst.masterPort == target.addr.Port && m.sameHost(target.addr, inst.masterHost) {
		inst.reconfSent, inst.reconfInProg = false, true
		m.emitEvent(Notice, "+slave-reconf-inprog", inst, "")
	}
	if inst.reconfInProg && inst.masterLinkUp {
		inst.reconfInProg, inst.reconfDone = false, true
		m.emitEvent(Notice, "+slave-reconf-done", inst, "")
	}
}

// masterLooksHealthy reports whether the master really is one, as far as we know. Only then may we tell others to follow it.
func (m *Machine) masterLooksHealthy(g *masterGroup) bool {
	return g.reportedRole == Master && !g.sdown && !g.odown && m.now.Sub(g.lastInfoAt) < 2*m.timing.InfoPeriod
}
