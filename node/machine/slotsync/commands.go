package slotsync

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"redislab/node/redis/slot"
	"redislab/node/resp"
)

// refusal is the text of an error reply, without ERR.
type refusal string

func (r refusal) Error() string { return string(r) }

func refusef(format string, args ...any) error { return refusal(fmt.Sprintf(format, args...)) }

const errSyntax = refusal("syntax error")

// errNoReply is the outcome of a command that is not answered.
var errNoReply = errors.New("no reply")

func (m *Machine) handleCommand(in Command) {
	var err error
	switch strings.ToLower(in.Args[0]) {
	case "getslotmigrations":
		m.listJobs(in.Reply)
		return
	case "migrateslots":
		err = m.cmdMigrateSlots(in.Args[1:])
	case "cancelslotmigrations":
		err = m.cmdCancel()
	default:
		err = m.cmdSyncSlots(in)
	}
	if err == nil {
		in.Reply.OK()
	} else if err != errNoReply {
		in.Reply.Error("ERR " + err.Error())
	}
}

// SetSlotRefusal returns the error reply to CLUSTER SETSLOT while slots move atomically, otherwise "".
func (m *Machine) SetSlotRefusal() string {
	switch {
	case len(m.Imports()) > 0:
		return "ERR Slot import in progress."
	case m.Active():
		return "ERR Slot export in progress."
	}
	return ""
}

func (m *Machine) checkCanStart() error {
	switch importing, migrating := m.cluster.OpenSlots(); {
	case m.cluster.IsReplica():
		return refusal("Slot migration can only be used on primary nodes.")
	case importing > 0:
		return refusal("Slots are being manually imported")
	case migrating > 0:
		return refusal("Slots are being manually migrated")
	}
	return nil
}

// cmdMigrateSlots starts one export for each "SLOTSRANGE first last … NODE id", or none if any is refused.
func (m *Machine) cmdMigrateSlots(args []string) (err error) {
	if err := m.checkCanStart(); err != nil {
		return err
	}
	var jobs []*job
	for len(args) > 0 {
		if word, _, _ := strings.Cut(args[0], "\x00"); !strings.EqualFold(word, "slotsrange") { // valkey-cli 9.1.0 sends a NUL after the word
			return errSyntax
		}
		var ranges []slot.Range
		if ranges, args, err = m.parseRanges(args[1:], true); err != nil {
			return err
		}
		j := m.newJob(fmt.Sprintf("%016x%016x%08x", m.rand.Uint64(), m.rand.Uint64(), m.rand.Uint32()), ranges)
		j.isExport, j.source = true, m.cluster.MyID()
		if err := m.checkExportedSlots(j, jobs); err != nil {
			return err
		}
		if j.target, err = m.parseTarget(args); err != nil {
			return err
		}
		jobs, args = append(jobs, j), args[2:]
	}
	for _, j := range jobs {
		m.beginExport(j)
	}
	return nil
}

func (m *Machine) checkExportedSlots(j *job, earlier []*job) error {
	if m.ownerOf(j) != j.source {
		return refusal("Slots are not served by this node.")
	}
	if s, found := firstSlotIn(j.ranges, m.activeSlots(true)); found {
		return refusef("I am already migrating slot %d.", s)
	}
	for _, other := range earlier {
		if _, found := firstSlotIn(j.ranges, &other.slots); found {
			return refusal("Slot ranges in migrations overlap")
		}
	}
	return nil
}

func (m *Machine) parseTarget(args []string) (string, error) {
	if len(args) < 2 || !strings.EqualFold(args[0], "node") {
		return "", errSyntax
	}
	id := args[1]
	switch _, _, known := m.cluster.ClientAddr(id, false); {
	case len(id) != nameLen:
		return "", refusef("Invalid node name: %s", id)
	case !known:
		return "", refusef("Unknown node name: %s", id)
	case id == m.cluster.MyID():
		return "", refusal("Target node can not be this node.")
	}
	return id, nil
}

func firstSlotIn(ranges []slot.Range, set *slot.Set) (s int, found bool) {
	for s := range slotsIn(ranges...) {
		if set.Has(s) {
			return s, true
		}
	}
	return 0, false
}

// parseRanges parses pairs of slots up to the first word that is not a number. With oneOwner, all slots must belong to the same master.
func (m *Machine) parseRanges(args []string, oneOwner bool) (ranges []slot.Range, rest []string, err error) {
	owner := ""
	for ; len(args) > 0 && isInteger(args[0]); args = args[2:] {
		r, err := parseRange(args)
		if err != nil {
			return nil, nil, err
		}
		for s := r.First; s <= r.Last && oneOwner; s++ {
			was := owner
			if owner = m.cluster.Owner(s); owner == "" {
				return nil, nil, refusef("Slot %d has no node served.", s)
			} else if was != "" && was != owner {
				return nil, nil, refusal("Requested slots span multiple shards")
			}
		}
		for _, before := range ranges {
			if r.First <= before.Last && before.First <= r.Last {
				return nil, nil, refusef("Slot range %d-%d overlaps with previous range %d-%d.", r.First, r.Last, before.First, before.Last)
			}
		}
		ranges = append(ranges, r)
	}
	if len(ranges) == 0 {
		return nil, nil, refusal("No slot ranges specified")
	}
	return ranges, args, nil
}

func parseRange(args []string) (r slot.Range, err error) {
	if r.First, err = parseSlot(args[0]); err != nil {
		return r, err
	}
	if len(args) == 1 {
		return r, refusal("No end slot for final slot range")
	}
	if r.Last, err = parseSlot(args[1]); err == nil && r.First > r.Last {
		err = refusef("Start slot number %d is greater than end slot number %d.", r.First, r.Last)
	}
	return r, err
}

func parseSlot(word string) (int, error) {
	s, err := strconv.Atoi(word)
	if err != nil || !isInteger(word) || s < 0 || s >= slot.Count {
		return 0, refusal("Invalid or out of range slot")
	}
	return s, nil
}

func isInteger(word string) bool {
	n, err := strconv.ParseInt(word, 10, 64)
	return err == nil && word == strconv.FormatInt(n, 10)
}

// cmdCancel cancels the exports. It leaves those whose target may own the slots already: writes to these would be lost.
func (m *Machine) cmdCancel() error {
	if !slices.ContainsFunc(m.active, func(j *job) bool { return j.isExport }) {
		return refusal("No migrations ongoing")
	}
	for _, j := range slices.Clone(m.active) {
		if j.isExport && !j.hasGranted() {
			m.finish(j, cancelled, "")
		}
	}
	return nil
}

func (m *Machine) cmdSyncSlots(in Command) error {
	switch word := strings.ToUpper(in.Args[1]); {
	case word == "ESTABLISH" && in.Job == "":
		return m.cmdEstablish(in)
	case word == "FINISH" && in.FromMaster:
		return m.cmdFinish(in.Args[2:])
	case in.FromMaster, word == "CAPA": // Valkey passes on to its replicas whatever the source sends
	case in.Job != "":
		m.withJob(in.Job, func(j *job) { m.onMessage(j, word) })
	case isPeerWord(word), word == "FINISH":
		return refusef("CLUSTER SYNCSLOTS %s should only be used by slot migration clients", word)
	default:
		return errSyntax
	}
	return errNoReply
}

func (m *Machine) cmdEstablish(in Command) error {
	if in.FromMaster {
		j, err := m.parseEstablish(in.Args[2:], false)
		if err == nil {
			j.source = ""
			m.track(j)
			m.emit(Propagate{append([]string{"CLUSTER"}, in.Args...)})
		}
		return err
	}
	if err := m.checkCanStart(); err != nil {
		return err
	}
	j, err := m.parseEstablish(in.Args[2:], true)
	if err != nil {
		return err
	}
	switch _, overlap := firstSlotIn(j.ranges, m.ImportedSlots()); {
	case overlap, m.activeJob(j.name) != nil:
		return refusal("Slot is already being imported on the target by a different migration")
	case j.source == "":
		return errSyntax
	case m.ownerOf(j) != j.source:
		return refusal("Target node does not agree about current slot ownership")
	case m.node.Options().ImportRefusal != "":
		return refusal(m.node.Options().ImportRefusal)
	}
	j.target = m.cluster.MyID()
	m.beginImport(j)
	return nil
}

// parseEstablish parses SOURCE, NAME and SLOTSRANGE in any order. With check, they must agree with what this node knows of the cluster.
func (m *Machine) parseEstablish(args []string, check bool) (j *job, err error) {
	var source, name string
	var ranges []slot.Range
	for len(args) > 0 && err == nil {
		switch word, hasID := strings.ToLower(args[0]), len(args) > 1 && len(args[1]) == nameLen; {
		case word == "source" && source == "" && hasID:
			source, args = args[1], args[2:]
			if _, _, known := m.cluster.ClientAddr(source, false); check && !known {
				err = refusal("Target node does not know the source node")
			} else if check && source == m.cluster.MyID() {
				err = refusal("Source node is target node itself")
			}
		case word == "name" && name == "" && hasID:
			name, args = args[1], args[2:]
		case word == "slotsrange" && ranges == nil:
			ranges, args, err = m.parseRanges(args[1:], check)
		default:
			err = errSyntax
		}
	}
	if err == nil && (name == "" || ranges == nil) {
		err = errSyntax
	}
	j = m.newJob(name, ranges)
	j.source = source
	return j, err
}

// cmdFinish ends an import as the master says. The job may be gone already, after FLUSHALL or a restart.
func (m *Machine) cmdFinish(args []string) error {
	fields := map[string]string{}
	for ; len(args) >= 2; args = args[2:] {
		fields[strings.ToLower(args[0])] = args[1]
	}
	end := state(strings.ToLower(fields["state"]))
	if len(args) > 0 || end != success && end != failed {
		return errSyntax
	}
	if j := m.activeJob(fields["name"]); j != nil && !j.isExport {
		m.finishImport(j, end, fields["message"])
	}
	return nil
}

// listJobs replies with all jobs, the newest first.
func (m *Machine) listJobs(w *resp.Writer) {
	w.Array(len(m.jobs))
	for _, j := range slices.Backward(m.jobs) {
		fields := []any{"name", j.name, "operation", strings.ToUpper(j.operation()), "slot_ranges", j.rangesText()}
		if j.source != "" {
			fields = append(fields, "target_node", j.target, "source_node", j.source)
		}
		fields = append(fields, "create_time", j.createdAt/1000, "last_update_time", j.updatedAt/1000, "last_ack_time", j.ackedAt/1000,
			"state", string(j.state), "message", j.message, "cow_size", int64(0), "remaining_repl_size", m.node.Queued(j.name))
		w.Map(len(fields) / 2)
		for _, f := range fields {
			if text, ok := f.(string); ok {
				w.BulkString(text)
			} else {
				w.Int(f.(int64))
			}
		}
	}
}
