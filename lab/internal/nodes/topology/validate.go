package topology

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"redislab/lab/backend"
	"redislab/lab/backend/netfault"
	"redislab/lab/view"
)

// errorList collects what is wrong with a topology.
type errorList []error

func (e *errorList) addIf(wrong bool, format string, args ...any) {
	if wrong {
		*e = append(*e, fmt.Errorf(format, args...))
	}
}

// Validate returns everything that is wrong with the topology.
func (t Plan) Validate() error {
	if len(t.Nodes) == 0 {
		return errors.New("topology has no nodes: use lab.Single() or name some")
	}
	var errs errorList
	ids, ports := map[string]bool{}, map[int]backend.NodeSpec{}
	for _, s := range t.Nodes {
		errs.addIf(ids[s.ID], "node %q: the ID is used twice", s.ID)
		ids[s.ID] = true
		other := ports[s.Port]
		errs.addIf(s.Port != 0 && other.ID != "" && !(s.HasOwnIP() && other.HasOwnIP()), "node %q: port %d is already node %q's", s.ID, s.Port, other.ID)
		ports[s.Port] = s
		errs = append(errs, validateNode(s)...)
	}
	errs = append(errs, t.validateLabSettings())
	errs = append(errs, t.validateWatches()...)
	errs = append(errs, t.validateCluster()...)
	for _, s := range t.Nodes {
		errs.addIf(s.Follows != "" && s.Follows != s.ID && !ids[s.Follows], "node %q follows %q, which is not in the topology", s.ID, s.Follows)
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	_, err := t.StartOrder()
	return err
}

func validateNode(s backend.NodeSpec) []error {
	if err := deferredErrorOf(s); err != nil {
		return []error{err}
	}
	var errs errorList
	errs.addIf(!validID(s.ID),
		"node ID %q: use letters, digits, '-', '_' and '.', starting with a letter; names that start with \"client\" are for clients, \"lab\" is the lab's", s.ID)
	errs.addIf(s.Follows != "" && s.Follows == s.ID, "node %q follows itself, or directives were given for a node that is not in the topology", s.ID)
	errs.addIf(s.Port < 0 || s.Port > 65535, "node %q: port %d is not between 0 (any free one) and 65535", s.ID, s.Port)
	for _, d := range s.Directives {
		errs.addIf(d.Name == "" || strings.ContainsAny(d.Name+d.Value, "\r\n\x00"), "node %q: directive %q %q has no name, or a line break in it", s.ID, d.Name, d.Value)
		errs.addIf(slices.Contains(reservedDirectives(), strings.ToLower(d.Name)),
			"node %q: the lab sets %q itself: leave it out, or in Go use the fields of NodeSpec", s.ID, d.Name)
	}
	return errs
}

// reservedDirectives returns the directives that only the lab may set, because it relies on their values.
func reservedDirectives() []string {
	return []string{"port", "bind", "dir", "logfile", "daemonize", "replicaof", "slaveof", "include",
		"cluster-enabled", "cluster-config-file", "cluster-port"}
}

func validID(id string) bool {
	if id == "" || len(id) > 64 || id == netfault.LabEnd || strings.HasPrefix(id, "client") {
		return false
	}
	for i, r := range id {
		letter := r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z'
		other := r >= '0' && r <= '9' || r == '-' || r == '_' || r == '.'
		if !letter && (i == 0 || !other) {
			return false
		}
	}
	return true
}

// validateLabSettings returns an error for the first bad version or setting of the deployment. One is enough: usually all nodes have the same.
func (t Plan) validateLabSettings() (err error) {
	for _, s := range t.Nodes {
		err = cmp.Or(err, s.ValidateVersion(), s.ValidateDeployment())
	}
	return err
}

func (t Plan) validateWatches() []error {
	var errs errorList
	kind := map[string]view.Role{}
	for _, s := range t.Nodes {
		kind[s.ID] = s.Role()
	}
	for _, s := range t.Nodes {
		errs.addIf(!s.Sentinel && len(s.Watches) > 0, "node %q watches a master but is not a sentinel", s.ID)
		errs.addIf(!s.Sentinel && s.ByName, "node %q is not a sentinel: only sentinels have ByName", s.ID)
		errs.addIf(s.Sentinel && s.Follows != "", "sentinel %q follows %q: a sentinel has no data to replicate; use Watches", s.ID, s.Follows)
		errs.addIf(kind[s.Follows] == view.SentinelRole, "node %q follows %q, which is a sentinel", s.ID, s.Follows)
		names := map[string]bool{}
		for _, w := range s.Watches {
			errs.addIf(names[w.Name], "sentinel %q: the name %q is used twice", s.ID, w.Name)
			names[w.Name] = true
			errs = append(errs, validateWatch(w, s.ID, kind[w.Master])...)
		}
	}
	return errs
}

func validateWatch(w backend.Watch, sentinel string, kind view.Role) []error {
	var errs errorList
	errs.addIf(w.Name == "" || strings.ContainsAny(w.Name, " \t\r\n\"'\x00"), "sentinel %q: %q is not a name for a master", sentinel, w.Name)
	errs.addIf(w.Quorum < 1, "sentinel %q: the quorum for %q is %d, must be 1 or more", sentinel, w.Name, w.Quorum)
	errs.addIf(kind != view.Master && kind != view.Replica, "sentinel %q watches %q, which is no data node of the topology", sentinel, w.Master)
	for _, d := range w.Settings {
		errs.addIf(d.Name == "" || strings.ContainsAny(d.Name+d.Value, "\r\n\x00"),
			"sentinel %q: setting %q %q of %q has no name, or a line break in it", sentinel, d.Name, d.Value, w.Name)
	}
	return errs
}

// validateCluster returns what is wrong with the nodes of a cluster.
func (t Plan) validateCluster() []error {
	if !slices.ContainsFunc(t.Nodes, func(s backend.NodeSpec) bool { return s.Cluster || len(s.Slots) > 0 }) {
		return nil
	}
	var errs errorList
	specs := map[string]backend.NodeSpec{}
	for _, s := range t.Nodes {
		specs[s.ID] = s
	}
	owner := make([]string, view.SlotCount) // a slice, since filling a map would take a tenth of a cluster's start
	for _, s := range t.Nodes {
		errs = append(errs, validateSlots(s, owner)...)
		m, known := specs[s.Follows]
		switch {
		case s.Follows == "" || !known:
		case s.Cluster != m.Cluster:
			errs = append(errs, fmt.Errorf("node %q follows %q: both must be in cluster mode, or neither", s.ID, m.ID))
		case s.Cluster && m.Follows != "":
			errs = append(errs, fmt.Errorf("node %q follows %q, which is a replica: a cluster has one level of them", s.ID, m.ID))
		}
	}
	return errs
}

func validateSlots(s backend.NodeSpec, owner []string) []error {
	var errs errorList
	errs.addIf(s.Cluster && s.Sentinel, "sentinel %q has no cluster mode", s.ID)
	errs.addIf(s.Cluster && s.Port+netfault.BusOffset > 65535, "node %q: port %d leaves no room for its bus port, %d above it", s.ID, s.Port, netfault.BusOffset)
	errs.addIf(len(s.Slots) > 0 && (!s.Cluster || s.Follows != ""), "node %q: only a master in cluster mode has slots", s.ID)
	for _, r := range s.Slots {
		if r.First < 0 || r.Last < r.First || r.Last >= view.SlotCount {
			errs = append(errs, fmt.Errorf("node %q: slots %d-%d are not between 0 and %d", s.ID, r.First, r.Last, view.SlotCount-1))
			continue
		}
		for n := r.First; n <= r.Last; n++ {
			if owner[n] != "" {
				errs = append(errs, fmt.Errorf("node %q: slot %d is already node %q's", s.ID, n, owner[n]))
				break
			}
			owner[n] = s.ID
		}
	}
	return errs
}

// StartOrder returns the nodes in an order in which each master comes before its replicas, and sentinels come last.
func (t Plan) StartOrder() ([]backend.NodeSpec, error) {
	var order []backend.NodeSpec
	sentinels, started := t.sentinels(), map[string]bool{}
	for len(order)+len(sentinels) < len(t.Nodes) {
		before := len(order)
		for _, s := range t.Nodes {
			if !s.Sentinel && !started[s.ID] && (s.Follows == "" || started[s.Follows]) {
				order = append(order, s)
				started[s.ID] = true
			}
		}
		if len(order) == before {
			return nil, fmt.Errorf("topology %q: nodes follow each other in a circle", t.Name)
		}
	}
	return append(order, sentinels...), nil
}
