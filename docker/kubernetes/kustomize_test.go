//go:build kustomize

// Compiling Kustomize takes about 25 s of processor time, so these tests run only with -tags kustomize.

package kubernetes

import (
	"reflect"
	"strings"
	"testing"

	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
)

// renderKustomize returns the objects that kubectl apply -k would send.
func renderKustomize(t *testing.T, dir string) map[string][]object {
	t.Helper()
	resources, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(filesys.MakeFsOnDisk(), dir)
	if err != nil {
		t.Fatal(err)
	}
	text, err := resources.AsYaml()
	if err != nil {
		t.Fatal(err)
	}
	return requireAllParts(t, parseObjectsByKind(t, string(text)))
}

func TestBaseIsTheClusterFile(t *testing.T) {
	if got, want := renderKustomize(t, "base"), clusterManifest(t); !reflect.DeepEqual(got, want) {
		t.Errorf("the base is\n%+v\nand cluster.yaml is\n%+v", got, want)
	}
}

func TestExampleOverlay(t *testing.T) {
	m := renderKustomize(t, "overlays/example")
	checkProductionReadiness(t, m, false)
	for kind, all := range m {
		for _, o := range all {
			if o.Metadata.Namespace != "cache" {
				t.Errorf("the %s %s is in the namespace %q", kind, o.Metadata.Name, o.Metadata.Namespace)
			}
		}
	}
	for _, set := range m["StatefulSet"] {
		if c := set.firstContainer(); c.Resources.Limits.Memory != "1Gi" || !strings.HasPrefix(c.Image, "registry.example.com/") {
			t.Errorf("%s has the limit %s and the image %s", set.Metadata.Name, c.Resources.Limits.Memory, c.Image)
		}
	}
	if data := m["ConfigMap"][0].Data; data["REDISLAB_CONF_MAXMEMORY_POLICY"] != "allkeys-lru" || data["REDISLAB_CONF_CLUSTER_ENABLED"] != "yes" {
		t.Errorf("the directives are %v", data)
	}
}
