package view

import (
	"github.com/google/go-cmp/cmp"
	"strings"
	"testing"
)

func TestParseMember(t *testing.T) {
	v := &ClusterView{}
	var got []Member
	for _, line := range []string{
		"aa 127.0.0.1:7001@17001,one myself,master - 0 1426238317239 4 connected 0-5460 7000 [93->-bb] [77-<-bb]",
		"bb 127.0.0.1:7002@17002 master,fail? - 0 1426238316232 2 disconnected 5461",
		"cc :0@0 slave,fail,noaddr bb 0 1426238317741 2 disconnected",
		"damaged line",
	} {
		if m, ok := v.parseMember(strings.Fields(line)); ok {
			got = append(got, m)
		}
	}
	want := []Member{
		{ID: "aa", Addr: "127.0.0.1:7001", Flags: []string{"myself", "master"}, Me: true, Health: HealthOK, Role: Master, Epoch: 4, Linked: true,
			Slots: []Slots{{First: 0, Last: 5460}, {First: 7000, Last: 7000}}, HostName: "one"},
		{ID: "bb", Addr: "127.0.0.1:7002", Flags: []string{"master", "fail?"}, Health: HealthPFail, Role: Master, Epoch: 2, Slots: []Slots{{First: 5461, Last: 5461}}},
		{ID: "cc", Addr: ":0", Flags: []string{"slave", "fail", "noaddr"}, Health: HealthFail, Role: Replica, MasterID: "bb", Epoch: 2},
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]OpenSlot{{Slot: 93, From: "aa", To: "bb"}, {Slot: 77, From: "bb", To: "aa"}}, v.Open); diff != "" {
		t.Error(diff)
	}
}

func TestOpenSlotsOfAReplicaAreItsMasters(t *testing.T) {
	v := ParseCluster("", "cc 127.0.0.1:7003@17003 myself,slave bb 0 0 2 connected [7-<-aa]\n")
	v.NameNodes(map[string]string{"aa": "source", "bb": "target", "cc": "replica"}, nil)
	if diff := cmp.Diff([]OpenSlot{{Slot: 7, From: "source", To: "target"}}, v.Open); diff != "" {
		t.Error(diff)
	}
}
