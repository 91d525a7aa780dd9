package kubernetes

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// apiExamplesDir returns the folder where the module k8s.io/api has an example of each kind, in which every field of its type is set. Comparing
// an object with its example is as strict as decoding it into the type, and avoids compiling the types, which takes 50 s of processor
// time.
var apiExamplesDir = sync.OnceValues(func() (string, error) {
	out, err := exec.Command("go", "mod", "download", "-json", "k8s.io/api").Output()
	if err != nil {
		return "", fmt.Errorf("go mod download k8s.io/api: %w: %s", err, out)
	}
	var module struct{ Dir string }
	err = json.Unmarshal(out, &module)
	return filepath.Join(module.Dir, "testdata/HEAD"), err
})

// checkKnownFields returns an error if an object has a field that its type doesn't have.
func checkKnownFields(t *testing.T, data []byte) error {
	t.Helper()
	dir, err := apiExamplesDir()
	if err != nil {
		t.Fatal(err)
	}
	var o, example map[string]any
	if err := json.Unmarshal(data, &o); err != nil {
		return err
	}
	group, version, ok := strings.Cut(fmt.Sprint(o["apiVersion"]), "/")
	if !ok {
		group, version = "core", group
	}
	text, err := os.ReadFile(filepath.Join(dir, fmt.Sprintf("%s.%s.%s.json", group, version, o["kind"])))
	if err != nil {
		return fmt.Errorf("an unknown kind: %w", err)
	}
	if err := json.Unmarshal(text, &example); err != nil {
		return err
	}
	return matchesExample(fmt.Sprint(o["kind"]), "", o, example)
}

// intOrStringFields are the fields that may be a number although the example has a string.
var intOrStringFields = []string{"maxUnavailable", "minAvailable", "port", "targetPort"}

// matchesExample compares the value of a field with the example's. at is the path of the value, for errors.
func matchesExample(at, field string, value, example any) error {
	wrong := fmt.Errorf("%s is %v, where the type has something like %v", at, value, example)
	switch example := example.(type) {
	case map[string]any:
		object, ok := value.(map[string]any)
		if !ok {
			return wrong
		}
		var all []error
		for name, v := range object {
			like, ok := example[name]
			if !ok {
				like, ok = example[field+"Key"] // any key can be there
			}
			if !ok {
				return fmt.Errorf("%s has no field %s", at, name)
			}
			all = append(all, matchesExample(at+"."+name, name, v, like))
		}
		return errors.Join(all...)
	case []any:
		list, ok := value.([]any)
		if !ok {
			return wrong
		}
		var all []error
		for _, v := range list {
			all = append(all, matchesExample(at, field, v, example[0]))
		}
		return errors.Join(all...)
	}
	if _, number := value.(float64); number && slices.Contains(intOrStringFields, field) {
		return nil
	}
	if fmt.Sprintf("%T", value) != fmt.Sprintf("%T", example) {
		return wrong
	}
	return nil
}
