package collect_test

import (
	"context"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"

	"redislab/lab"
	"redislab/lab/collect"
	"redislab/lab/evidence"
	"redislab/lab/inproc"
)

// A master is asked at a published port. Its replica knows it by a name that works only between the containers.
func TestUnreachableAddresses(t *testing.T) {
	const published = "127.0.0.1:40001"
	noName := &net.OpError{Op: "dial", Err: &net.DNSError{Err: "no such host", Name: "redis", IsNotFound: true}}
	noRoute := &net.OpError{Op: "dial", Err: syscall.ENETUNREACH}
	for name, c := range map[string]struct {
		master, replica error // of a dial to their own addresses
		first           string
		want            []string // the kinds of findings and unknowns
	}{
		"the master has answered":   {noName, nil, "node-1", nil},
		"the master isn't reached":  {noName, nil, "node-2", []string{"not-collected"}},
		"the replica isn't reached": {noRoute, noRoute, "node-1", []string{"not-collected"}},
	} {
		t.Run(name, func(t *testing.T) {
			inproc.Simulate(t, lab.OneToOne(), func(t *testing.T, l *lab.Lab) {
				errs := map[string]error{l.MustNode("node-1").Addr(): c.master, l.MustNode("node-2").Addr(): c.replica}
				dial := func(ctx context.Context, _, addr string) (net.Conn, error) {
					if errs[addr] != nil {
						return nil, errs[addr]
					}
					if addr == published {
						addr = l.MustNode(c.first).Addr()
					}
					return l.Parts().Clients.Dial(ctx, lab.ClientEnd, addr)
				}
				result, report := collectAndExplain(t, collect.Options{Addr: published, Dial: dial})
				if got := currentKinds(report); !slices.Equal(got, c.want) || len(report.Nodes) != 2 {
					t.Errorf("%d nodes with %v, want 2 with %v", len(report.Nodes), got, c.want)
				}
				file := strings.ReplaceAll(l.MustNode("node-1").Addr(), ":", "_") + ".txt"
				if _, isJoined := result.Files()[file]; isJoined != (c.want == nil) {
					t.Errorf("the master is saved under its replica's name for it: %t, want %t", isJoined, c.want == nil)
				}
			})
		})
	}
}

func currentKinds(r *evidence.Report) (kinds []string) {
	for _, f := range slices.Concat(r.Findings, r.Unknowns) {
		if f.Tense.IsCurrent() {
			kinds = append(kinds, string(f.Kind))
		}
	}
	return kinds
}
