package evidence_test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"redislab/lab/evidence"
	"redislab/lab/inproc"
	"redislab/lab/verdict"
	"redislab/node/testkit/testset"
)

var presentSeeds = flag.Int("present-seeds", testset.SampleSize(2, 6), "how often a deployment's logs are changed")

// recordedDeployment is a deployment of Redis 7.0 or Valkey 9.1 with a past. Its answers are model-labelled.
type recordedDeployment struct {
	name                 string
	replies, logs, confs files

	IsHealthy    bool     `json:"healthy"`
	Masters      []string `json:"masters"`
	AreAllAsked  bool     `json:"every_node_asked"`
	DoWritesWork bool     `json:"writes_work"`
	DataLost     string   `json:"data_lost"` // yes, no or maybe
}

func loadRecordings(t *testing.T) (all []*recordedDeployment) {
	zipped, err := os.ReadFile("testdata/deployments.tar.gz")
	check(t, err)
	unzipped, err := gzip.NewReader(bytes.NewReader(zipped))
	check(t, err)
	for archive := tar.NewReader(unzipped); ; {
		header, err := archive.Next()
		if err == io.EOF {
			return all
		}
		check(t, err)
		text, err := io.ReadAll(archive)
		check(t, err)
		name, path, _ := strings.Cut(header.Name, "/")
		if len(all) == 0 || all[len(all)-1].name != name {
			all = append(all, &recordedDeployment{name: name, replies: files{}, logs: files{}, confs: files{}})
		}
		r := all[len(all)-1]
		switch folder, _, _ := strings.Cut(path, "/"); folder {
		case "prod":
			r.replies[path] = string(text)
		case "logs":
			r.logs[path] = string(text)
		case "conf":
			r.confs[path] = string(text)
		default:
			check(t, json.Unmarshal(text, r))
		}
	}
}

// sampleOfRecordings returns a quarter of the recordings in the quick set of tests and for the race detector, half of
// them in the long set, and all before a release.
func sampleOfRecordings(t *testing.T) (sample []*recordedDeployment) {
	stride := 4
	if testset.Full() {
		stride = testset.SampleSize(2, 1)
	}
	for i, d := range loadRecordings(t) {
		if i%stride == 0 {
			sample = append(sample, d)
		}
	}
	return sample
}

func merged(parts ...files) files {
	all := files{}
	for _, part := range parts {
		maps.Copy(all, part)
	}
	return all
}

func TestRecordedDeployments(t *testing.T) {
	stride := testset.Count(5, 1)
	for i, d := range loadRecordings(t) {
		if i%stride != 0 {
			continue
		}
		r := explainWith(t, evidence.Input{Checker: new(inproc.Backend)}, merged(d.replies, d.logs, d.confs))
		if (r.Verdict == verdict.Passed) != d.IsHealthy {
			t.Errorf("%s: %v with %q, want a pass: %t", d.name, r.Verdict, tenses(r), d.IsHealthy)
		}
		if strings.HasPrefix(r.Summary.Writes.En, "They fail") == d.DoWritesWork {
			t.Errorf("%s: writes: %q, want them to work: %t", d.name, r.Summary.Writes, d.DoWritesWork)
		}
		if d.IsHealthy && d.DataLost == "no" && strings.HasPrefix(r.Summary.Data.En, "Some ") {
			t.Errorf("%s: data: %q, but none was lost", d.name, r.Summary.Data)
		}
		isUnnamed := func(addr string) bool { return !strings.Contains(r.Summary.Master.En, addr) }
		if d.AreAllAsked && slices.ContainsFunc(d.Masters, isUnnamed) {
			t.Errorf("%s: masters: %q, want %q", d.name, r.Summary.Master, d.Masters)
		}
	}
}

var pidPattern = regexp.MustCompile(`(?m)^\d+:`)

// changeLogs leaves logs out, cuts them at either end, rotates them, renames them, or gives all processes one ID.
func changeLogs(logs files, random *rand.Rand) files {
	changed := files{}
	for i, name := range slices.Sorted(maps.Keys(logs)) {
		lines := slices.Collect(strings.Lines(logs[name]))
		at := random.IntN(len(lines) + 1)
		head, tail := strings.Join(lines[:at], ""), strings.Join(lines[at:], "")
		switch random.IntN(7) {
		case 0:
			changed[name] = head
		case 1:
			changed[name] = tail
		case 2:
			changed[name+".1"], changed[name] = head, tail
		case 3:
			changed[name] = pidPattern.ReplaceAllString(logs[name], "1:")
		case 4:
			changed[fmt.Sprintf("logs/%c%d.log", 'a'+random.IntN(26), i)] = logs[name]
		case 5:
			changed[name] = logs[name]
		}
	}
	return changed
}

func hasReplied(n *evidence.Node) bool {
	return slices.ContainsFunc(n.Files, func(name string) bool { return strings.HasPrefix(name, "prod/") })
}

// aboutNow returns what a report says of the nodes that have replied, and which findings hold by themselves.
// Losses belong to the history, and a cause from a log stands or falls with its symptom.
func aboutNow(r *evidence.Report) []string {
	lines := []string{r.Summary.Writes.En, r.Summary.Master.En}
	for _, n := range r.Nodes {
		if hasReplied(n) {
			lines = append(lines, fmt.Sprint(n, " is ", n.Role, " ", r.Title(n.Master), " down: ", n.IsDown, " ", n.Slots))
		}
	}
	losses := evidence.LossesOf(r)
	for _, f := range r.Findings {
		if f.Tense == evidence.Now && !slices.Contains(losses, string(f.Kind)) {
			lines = append(lines, fmt.Sprint(f.Kind, " ", f.Nodes[:min(1, len(f.Nodes))]))
		}
	}
	return lines
}

func TestLogsAndFilesDontChangeThePresent(t *testing.T) {
	testset.All.Only(t)
	for i, d := range sampleOfRecordings(t) {
		if !d.AreAllAsked {
			continue
		}
		alone := explain(t, d.replies)
		want := aboutNow(alone)
		for seed := range *presentSeeds {
			random := rand.New(rand.NewPCG(uint64(seed), uint64(i)))
			input := merged(d.replies, changeLogs(d.logs, random))
			if seed%2 == 0 {
				input = merged(input, d.confs)
			}
			r := explain(t, input)
			got := aboutNow(r)
			added, lost := without(got, want), without(want, got)
			// Only a log tells a loop of resyncs from the one sync that the replies show, and gives its cause.
			isLoop := !d.IsHealthy && len(added) > 0 && len(added) <= 2 &&
				strings.HasPrefix(added[len(added)-1], "resync-loop ") &&
				slices.ContainsFunc(alone.Unknowns, func(f evidence.Finding) bool { return f.Kind == "syncing" })
			isOnlyCause := (alone.Verdict == verdict.Failed || isLoop) && len(lost) == 0
			if len(lost) > 0 || len(added) > 0 && !isOnlyCause {
				t.Errorf("%s, seed %d: logs and files add %q and remove %q", d.name, seed, added, lost)
			}
			// A log may be of a node that wasn't asked, or lack the part that would rule out a loss.
			hasStranger := slices.ContainsFunc(r.Nodes, func(n *evidence.Node) bool {
				return len(n.Files) > 0 && !hasReplied(n)
			})
			isDoubtedLoss := func(f evidence.Finding) bool {
				return f.IsOpen && slices.Contains(evidence.LossesOf(r), string(f.Kind))
			}
			hasDoubtedLoss := slices.ContainsFunc(r.Unknowns, isDoubtedLoss)
			mayDoubt := (hasStranger || hasDoubtedLoss) && r.Verdict == verdict.NotJudged
			mustAgree := d.IsHealthy && !mayDoubt || alone.Verdict == verdict.Failed
			if mustAgree && r.Verdict != alone.Verdict {
				t.Errorf("%s, seed %d: %v, but %v by the replies: %s", d.name, seed, r.Verdict, alone.Verdict, r.Summary.Happened)
			}
		}
	}
}

func TestCutRepliesAreNotJudged(t *testing.T) {
	for _, d := range sampleOfRecordings(t) {
		halves := files{}
		for name, text := range d.replies {
			halves[name] = text[:len(text)/2]
		}
		r := explain(t, halves)
		if r.Verdict == verdict.Passed || d.IsHealthy && r.Verdict == verdict.Failed {
			t.Errorf("%s, cut in half: %v: %s", d.name, r.Verdict, r.Summary.Happened)
		}
	}
}

func TestAMissingReplyNeverClears(t *testing.T) {
	testset.All.Only(t)
	for _, d := range sampleOfRecordings(t) {
		if explain(t, d.replies).Verdict == verdict.Passed {
			continue
		}
		for name, text := range d.replies {
			header, _, _ := strings.Cut(text, "\n")
			addrs := strings.Fields(strings.TrimPrefix(header, evidence.CollectedHeader))
			if strings.HasSuffix(name, "missing.txt") {
				continue
			}
			input := with(merged(d.replies), "prod/missing.txt", "# "+addrs[0]+": no answer within 5s (timeout)\n")
			delete(input, name)
			if r := explain(t, input); r.Verdict == verdict.Passed {
				t.Errorf("%s passes once %s doesn't answer", d.name, addrs[0])
			}
		}
	}
}

// One file of a folder ends early, or is empty, as after a copy to a full disk.
func TestOneCutReplyNeitherClearsNorAlarms(t *testing.T) {
	for i, d := range sampleOfRecordings(t) {
		isNoReply := func(name string) bool { return name == "prod/missing.txt" }
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(d.replies)), isNoReply)
		if len(names) < 2 {
			continue
		}
		name, passes := names[i%len(names)], explain(t, d.replies).Verdict == verdict.Passed
		text := d.replies[name]
		for _, end := range []int{0, 40, 3000, len(text) * 2 / 3, len(text) - 40} {
			input := merged(d.replies)
			input[name] = text[:min(end, len(text)-10)]
			r := explain(t, input)
			if r.Verdict == verdict.Passed || passes && r.Verdict == verdict.Failed {
				t.Errorf("%s, %s cut at %d: %v: %s", d.name, name, end, r.Verdict, r.Summary.Happened)
			}
		}
	}
}

func TestAShortPasteIsNotACutReply(t *testing.T) {
	r := explain(t, files{"info_6379.txt": "role:slave\nmaster_link_status:down\n\n"})
	if got := tenses(r); got != "link-down now" {
		t.Errorf("findings = %q, want only the link", got)
	}
}
