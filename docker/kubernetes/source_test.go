package kubernetes

import (
	"flag"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

var update = flag.Bool("update", false, "write cluster.yaml anew from base/")

const clusterFileHeader = `# A Redis Cluster on Kubernetes 1.27 or later: three shards, each a master and a replica.
#
#   kubectl apply -f docker/kubernetes/cluster.yaml
#   kubectl run redis-cli -it --rm --restart=Never -l redislab-client=true --image=redis:7.0 -- redis-cli -c -h shard-1-0.redislab
#
# README.md says how to bring the image there, how to set a password, and what to do before you apply this over an older version.
# This file is the files of base/ in one piece: ` + "`go test -update`" + ` writes it anew.

`

// TestClusterFile checks that cluster.yaml is made of the base. Kustomize can't use cluster.yaml itself: a base may neither read files
// above its folder nor have overlays below it.
func TestClusterFile(t *testing.T) {
	var base struct {
		APIVersion, Kind string
		Resources        []string
	}
	if err := yaml.UnmarshalStrict([]byte(mustReadFile(t, "base/kustomization.yaml")), &base); err != nil {
		t.Fatalf("the base may only list files, or cluster.yaml would differ from it: %v", err)
	}
	var documents []string
	for _, file := range base.Resources {
		documents = append(documents, mustReadFile(t, filepath.Join("base", file)))
	}
	want := clusterFileHeader + strings.Join(documents, "---\n")
	if *update {
		if err := os.WriteFile("cluster.yaml", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if mustReadFile(t, "cluster.yaml") != want {
		t.Error("cluster.yaml differs from base/: make your change there, and run go test -update")
	}
}

// TestAppliesOverTheRelease checks that the objects of the first release are still there, with the same values in the fields that
// Kubernetes refuses to change. Never write testdata/released.yaml anew.
func TestAppliesOverTheRelease(t *testing.T) {
	immutable := map[string][]string{
		"Service":     {"clusterIP"},
		"StatefulSet": {"selector", "serviceName", "podManagementPolicy", "volumeClaimTemplates"},
		"Deployment":  {"selector"},
	}
	m := clusterManifest(t)
	for kind, released := range parseObjectsByKind(t, mustReadFile(t, "testdata/released.yaml")) {
		for _, old := range released {
			i := slices.IndexFunc(m[kind], func(o object) bool { return o.Metadata.Name == old.Metadata.Name })
			if i < 0 {
				t.Errorf("the %s %s is gone", kind, old.Metadata.Name)
				continue
			}
			for _, field := range immutable[kind] {
				was, is := old.allFields["spec"].(map[string]any)[field], m[kind][i].allFields["spec"].(map[string]any)[field]
				if was == nil || !reflect.DeepEqual(was, is) {
					t.Errorf("%s %s: %s was %v, and is %v", kind, old.Metadata.Name, field, was, is)
				}
			}
		}
	}
}
