package practice_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/exercises/practice"
)

// optionsIn returns the sorted words of the first options of a kind in a text, without comments.
func optionsIn(text, kind string) []string {
	literal := regexp.MustCompile(`(?s)&redis\.` + kind + `Options\{(.*?)\n\t?\}[)\n]`).FindStringSubmatch(text)
	if literal == nil {
		return nil
	}
	code := regexp.MustCompile(`//.*`).ReplaceAllString(literal[1], "")
	code = regexp.MustCompile(`: +`).ReplaceAllString(code, ":")
	return slices.Sorted(strings.FieldsSeq(code))
}

func TestOneConfigurationOfEachKind(t *testing.T) {
	manual, err := os.ReadFile("../PRACTICE.md")
	must(t, err)
	for _, kind := range []string{"Failover", "Cluster"} {
		want := optionsIn(practice.Files()["options.go"], kind)
		if got := optionsIn(string(manual), kind); want == nil || !slices.Equal(got, want) {
			t.Errorf("the manual has the options %q, want %q", got, want)
		}
		for _, ex := range practice.Exercises() {
			got := optionsIn(ex.Solution(), kind)
			isFirstStep := ex.ID == "failover"
			if got != nil && !isFirstStep && !slices.Equal(got, want) {
				t.Errorf("%s has the options %q, want %q", ex.File, got, want)
			}
		}
	}
}
