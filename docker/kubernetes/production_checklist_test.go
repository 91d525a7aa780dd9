package kubernetes

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestReview(t *testing.T) { checkProductionReadiness(t, clusterManifest(t), true) }

// checkProductionReadiness checks what a platform team asks for. It holds for overlays, too.
func checkProductionReadiness(t *testing.T, m map[string][]object, optionalPassword bool) {
	t.Run("memory", func(t *testing.T) { checkMemory(t, m) })
	t.Run("network", func(t *testing.T) { checkNetwork(t, m) })
	t.Run("password", func(t *testing.T) { checkPassword(t, m, optionalPassword) })
	t.Run("images", func(t *testing.T) { checkImages(t, m) })
	t.Run("updates", func(t *testing.T) { checkUpdates(t, m) })
}

// parseMebibytes parses a size of Kubernetes or of redis.conf.
func parseMebibytes(t *testing.T, size string) int {
	t.Helper()
	var n int
	var unit string
	_, err := fmt.Sscanf(size, "%d%s", &n, &unit)
	factor := map[string]int{"Mi": 1, "mb": 1, "Gi": 1024, "gb": 1024}[unit]
	if err != nil || factor == 0 {
		t.Fatalf("%q is not a size", size)
	}
	return n * factor
}

func checkMemory(t *testing.T, m map[string][]object) {
	for _, o := range slices.Concat(m["StatefulSet"], m["Deployment"]) {
		c := o.firstContainer()
		limit := parseMebibytes(t, c.Resources.Limits.Memory)
		if request := parseMebibytes(t, c.Resources.Requests.Memory); request != limit {
			t.Errorf("%s requests %d MiB and may use %d", o.Metadata.Name, request, limit)
		}
		if o.Kind == "StatefulSet" && 2*parseMebibytes(t, c.directiveEnvVar("MAXMEMORY").Value) != limit {
			t.Errorf("%s: maxmemory is not half of the limit", o.Metadata.Name)
		}
	}
}

func checkNetwork(t *testing.T, m map[string][]object) {
	policy := m["NetworkPolicy"][0].Spec
	open := func(pod metadata) (ports []int) {
		for _, rule := range policy.Ingress {
			if len(rule.From) == 0 || len(rule.Ports) == 0 {
				t.Fatal("a rule without pods or without ports allows all of them")
			}
			for _, from := range rule.From {
				if labels, _ := from.PodSelector["matchLabels"].(map[string]any); len(labels) == 0 {
					t.Fatal("a rule allows pods whatever their labels")
				}
				for _, p := range rule.Ports {
					if from.PodSelector.matches(pod) {
						ports = append(ports, p.Port)
					}
				}
			}
		}
		return slices.Compact(slices.Sorted(slices.Values(ports)))
	}
	want := func(who string, pod metadata, ports ...int) {
		if got := open(pod); !slices.Equal(got, ports) {
			t.Errorf("%s reaches the ports %v, want %v", who, got, ports)
		}
	}
	want("the keeper", m["Deployment"][0].Spec.Template.Metadata, 6379)
	want("a client", metadata{Labels: map[string]string{"app": "shop", "redislab-client": "true"}}, 6379)
	want("another pod", metadata{Labels: map[string]string{"app": "shop"}})
	for _, set := range m["StatefulSet"] {
		want(set.Metadata.Name, set.Spec.Template.Metadata, 6379, 16379)
		if !policy.PodSelector.matches(set.Spec.Template.Metadata) {
			t.Errorf("the policy doesn't protect %s", set.Metadata.Name)
		}
	}
}

func checkPassword(t *testing.T, m map[string][]object, optional bool) {
	directives := map[string][]string{"StatefulSet": {"REQUIREPASS", "MASTERAUTH"}, "Deployment": {"REQUIREPASS"}}
	for _, o := range slices.Concat(m["StatefulSet"], m["Deployment"]) {
		for _, name := range directives[o.Kind] {
			want := secretKey{Name: "redislab", Key: "password", Optional: optional}
			if got := o.firstContainer().directiveEnvVar(name).ValueFrom.SecretKeyRef; got != want {
				t.Errorf("%s has %s from %+v, want %+v", o.Metadata.Name, name, got, want)
			}
			if _, ok := m["ConfigMap"][0].Data["REDISLAB_CONF_"+name]; ok {
				t.Errorf("%s is in the ConfigMap", name)
			}
		}
	}
}

func checkImages(t *testing.T, m map[string][]object) {
	image := m["Deployment"][0].firstContainer().Image
	if !regexp.MustCompile(`(:v\d+\.\d+\.\d+|@sha256:[0-9a-f]{64})$`).MatchString(image) {
		t.Errorf("%s has neither a version nor a digest", image)
	}
	for _, set := range m["StatefulSet"] {
		if got := set.firstContainer().Image; got != image {
			t.Errorf("%s has the image %s, the keeper %s", set.Metadata.Name, got, image)
		}
	}
}

func checkUpdates(t *testing.T, m map[string][]object) {
	for _, set := range m["StatefulSet"] {
		c := set.firstContainer()
		got := []string{set.Spec.UpdateStrategy.Type, strings.Join(c.Lifecycle.PreStop.Exec.Command, " "), strings.Join(c.ReadinessProbe.Exec.Command, " ")}
		want := []string{"RollingUpdate", "/redislab-node --hand-over", fmt.Sprint("/redislab-node --ready --replicas ", set.Spec.Replicas-1)}
		if !slices.Equal(got, want) {
			t.Errorf("%s: strategy, hook and probe are %q, want %q", set.Metadata.Name, got, want)
		}
	}
}
