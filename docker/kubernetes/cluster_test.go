// Package kubernetes checks the manifests in this folder, without a cluster. It is a module of its own to keep its dependencies out of the
// main go.mod.
package kubernetes

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// object has the fields that the tests below look at. That the manifest has no unknown fields is checked by matchesExample.
type object struct {
	allFields map[string]any // every field
	Kind      string
	Metadata  metadata
	Data      map[string]string
	Spec      struct {
		Replicas    int
		ServiceName string
		Selector    selector
		Ports       []struct{ TargetPort string }
		Template    struct {
			Metadata metadata
			Spec     pod
		}
		VolumeClaimTemplates []struct{ Metadata metadata }
		UpdateStrategy       struct{ Type string }
		PodSelector          selector
		Ingress              []struct {
			From  []struct{ PodSelector selector }
			Ports []struct{ Port int }
		}
	}
}

type metadata struct {
	Name      string
	Namespace string
	Labels    map[string]string
}

type pod struct {
	TopologySpreadConstraints []struct {
		LabelSelector  selector
		MatchLabelKeys []string
	}
	Affinity struct {
		PodAntiAffinity struct {
			PreferredDuringSchedulingIgnoredDuringExecution []struct {
				PodAffinityTerm struct{ LabelSelector selector }
			}
		}
	}
	Containers []container
}

type container struct {
	Image          string
	Args           []string
	EnvFrom        []struct{ ConfigMapRef metadata }
	Env            []envVar
	Resources      struct{ Requests, Limits struct{ Memory string } }
	Ports          []struct{ Name string }
	VolumeMounts   []struct{ Name, MountPath string }
	Lifecycle      struct{ PreStop execAction }
	ReadinessProbe execAction
	LivenessProbe  struct{ TCPSocket struct{ Port string } }
}

type execAction struct{ Exec struct{ Command []string } }

type envVar struct {
	Name, Value string
	ValueFrom   struct{ SecretKeyRef secretKey }
}

type secretKey struct {
	Name, Key string
	Optional  bool
}

// directiveEnvVar returns the environment variable that sets a directive, or an empty one.
func (c container) directiveEnvVar(name string) envVar {
	for _, v := range c.Env {
		if v.Name == "REDISLAB_CONF_"+name {
			return v
		}
	}
	return envVar{}
}

func (o object) firstContainer() container { return o.Spec.Template.Spec.Containers[0] }

// selector selects objects by their labels. In a service, the labels are directly in it; elsewhere they are below matchLabels.
type selector map[string]any

func (s selector) matches(m metadata) bool {
	labels := map[string]any(s)
	if below, ok := s["matchLabels"].(map[string]any); ok {
		labels = below
	}
	for name, value := range labels {
		if m.Labels[name] != value {
			return false
		}
	}
	return len(labels) > 0
}

func mustReadFile(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// parseObjectsByKind returns the objects in YAML documents and in their Lists by kind, after it has checked that they fit their types.
func parseObjectsByKind(t *testing.T, text string) map[string][]object {
	t.Helper()
	found := map[string][]object{}
	for document := range strings.SplitSeq(text, "\n---\n") {
		data, err := yaml.YAMLToJSONStrict([]byte(document))
		if err != nil {
			t.Fatal(err)
		}
		var list struct{ Items []json.RawMessage }
		if err := json.Unmarshal(data, &list); err != nil {
			t.Fatal(err)
		}
		if list.Items == nil {
			list.Items = append(list.Items, data)
		}
		for _, item := range list.Items {
			if err := checkKnownFields(t, item); err != nil {
				t.Error(err)
			}
			var o object
			if err := errors.Join(json.Unmarshal(item, &o), json.Unmarshal(item, &o.allFields)); err != nil {
				t.Fatal(err)
			}
			found[o.Kind] = append(found[o.Kind], o)
		}
	}
	return found
}

// clusterManifest returns the objects in cluster.yaml by their kind.
func clusterManifest(t *testing.T) map[string][]object {
	t.Helper()
	return requireAllParts(t, parseObjectsByKind(t, mustReadFile(t, "cluster.yaml")))
}

// requireAllParts returns m, and ends the test if m lacks a part of the cluster.
func requireAllParts(t *testing.T, m map[string][]object) map[string][]object {
	t.Helper()
	for kind, want := range map[string]int{"Service": 1, "ConfigMap": 1, "NetworkPolicy": 1, "PodDisruptionBudget": 1, "StatefulSet": 3, "Deployment": 1} {
		if len(m[kind]) != want {
			t.Fatalf("%d of the kind %s, want %d", len(m[kind]), kind, want)
		}
	}
	return m
}

// TestUnknownFields tests check itself.
func TestUnknownFields(t *testing.T) {
	service := `{"apiVersion": "v1", "kind": "Service", "spec": {%s}}`
	for fields, right := range map[string]bool{
		`"clusterIP": "None", "selector": {"a": "b"}, "ports": [{"port": 1, "targetPort": 2}]`: true,
		`"clusterip": "None"`:          false,
		`"clusterIP": 1`:               false,
		`"selector": {"a": 1}`:         false,
		`"ports": {"port": 1}`:         false,
		`"ports": [{"port": "1"}]`:     false,
		`"ports": [{"prot": 1}]`:       false,
		`"externalIPs": [["1.1.1.1"]]`: false,
	} {
		if err := checkKnownFields(t, fmt.Appendf(nil, service, fields)); (err == nil) != right {
			t.Errorf("%s: %v", fields, err)
		}
	}
}

// TestSelectors checks that selectors select the objects that they should, and no others.
func TestSelectors(t *testing.T) {
	m := clusterManifest(t)
	want := func(what string, s selector, of metadata, want bool) {
		t.Helper()
		if s.matches(of) != want {
			t.Errorf("%s: that %v chooses %v should be %t", what, s, of.Labels, want)
		}
	}
	service, budget, keeper := m["Service"][0], m["PodDisruptionBudget"][0].Spec.Selector, m["Deployment"][0].Spec
	want("keeper", keeper.Selector, keeper.Template.Metadata, true)
	want("disruption budget", budget, keeper.Template.Metadata, false)
	want("service", service.Spec.Selector, keeper.Template.Metadata, false)
	for _, set := range m["StatefulSet"] {
		name, own, spec := set.Metadata.Name, set.Spec.Template.Metadata, set.Spec.Template.Spec
		for _, other := range m["StatefulSet"] {
			want(name, set.Spec.Selector, other.Spec.Template.Metadata, name == other.Metadata.Name)
		}
		want("disruption budget", budget, own, true)
		want("service", service.Spec.Selector, own, true)
		for _, spread := range spec.TopologySpreadConstraints {
			want("spread", spread.LabelSelector, own, true)
			for _, label := range spread.MatchLabelKeys {
				if own.Labels[label] == "" {
					t.Errorf("%s: its pods are spread by the label %s, which they lack", name, label)
				}
			}
		}
		for _, term := range spec.Affinity.PodAntiAffinity.PreferredDuringSchedulingIgnoredDuringExecution {
			want("anti-affinity", term.PodAffinityTerm.LabelSelector, own, true)
		}
		if set.Spec.ServiceName != service.Metadata.Name {
			t.Errorf("%s: its pods have their names from the service %q", name, set.Spec.ServiceName)
		}
	}
}

// TestReferences looks for names of ports, volumes, configurations and programs that don't exist.
func TestReferences(t *testing.T) {
	m := clusterManifest(t)
	dockerfile, err := os.ReadFile("../Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	image := func(line string) bool { return strings.Contains(string(dockerfile), "\n"+line+"\n") }
	for _, set := range m["StatefulSet"] {
		c := set.Spec.Template.Spec.Containers[0]
		used := []string{c.LivenessProbe.TCPSocket.Port}
		for _, p := range m["Service"][0].Spec.Ports {
			used = append(used, p.TargetPort)
		}
		for _, port := range used {
			if !slices.Contains(c.Ports, struct{ Name string }{port}) {
				t.Errorf("%s has no port %q", set.Metadata.Name, port)
			}
		}
		mount, claim := c.VolumeMounts[0], set.Spec.VolumeClaimTemplates[0].Metadata.Name
		if mount.Name != claim || !image("VOLUME "+mount.MountPath) {
			t.Errorf("%s: the claim is %s, the volume %s; has the image one at %s?", set.Metadata.Name, claim, mount.Name, mount.MountPath)
		}
		if program := c.ReadinessProbe.Exec.Command[0]; !strings.Contains(string(dockerfile), "\nCOPY "+strings.TrimPrefix(program, "/")+" ") {
			t.Errorf("%s: the probe's program %s is not in the image", set.Metadata.Name, program)
		}
		for _, from := range slices.Concat(c.EnvFrom, m["Deployment"][0].Spec.Template.Spec.Containers[0].EnvFrom) {
			if from.ConfigMapRef.Name != m["ConfigMap"][0].Metadata.Name {
				t.Errorf("%s: there is no ConfigMap %s", set.Metadata.Name, from.ConfigMapRef.Name)
			}
		}
	}
}

// TestKeeperKnowsAllNodes checks that the keeper's arguments contain all pods, taking one of each shard in turn.
func TestKeeperKnowsAllNodes(t *testing.T) {
	m := clusterManifest(t)
	replicas := m["StatefulSet"][0].Spec.Replicas
	want := []string{"--keep-cluster", fmt.Sprint(replicas - 1)}
	for i := range replicas {
		for _, set := range m["StatefulSet"] {
			want = append(want, fmt.Sprintf("%s-%d.%s:6379", set.Metadata.Name, i, m["Service"][0].Metadata.Name))
		}
	}
	if got := m["Deployment"][0].Spec.Template.Spec.Containers[0].Args; !slices.Equal(got, want) {
		t.Errorf("the keeper's arguments are\n%v, want\n%v", got, want)
	}
}
