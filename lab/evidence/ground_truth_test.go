package evidence_test

import (
	"bytes"
	"compress/gzip"
	"encoding/binary"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
	"unicode/utf16"

	"redislab/lab/evidence"
	"redislab/lab/proc"
	"redislab/node/redis/version"
	"redislab/node/testkit/recording"
	"redislab/node/testkit/testset"
)

var (
	incidentDir = flag.String("incidents", "", "keep the incidents of TestGroundTruth in this folder, and play only those that it lacks")
	firstSeed   = flag.Int("first-seed", 0, "the seed of TestGroundTruth's first incident")
)

// TestGroundTruth plays each kind of incident three times on each real server. It mostly waits, so give it -parallel 12.
func TestGroundTruth(t *testing.T) {
	testset.Release.Only(t)
	var total, afterRestart score
	kinds, versions := incidentKinds(), []version.Version{version.Redis70, version.Redis88, version.Valkey91}
	count := 3 * len(kinds) * len(versions)
	t.Run("play", func(t *testing.T) {
		for i := range count {
			seed, kind, v := uint64(*firstSeed+i), kinds[i%len(kinds)], versions[i/len(kinds)%len(versions)]
			name := fmt.Sprintf("%03d-%s-%s", seed, kind.name, strings.ReplaceAll(v.String(), " ", "-"))
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				file := filepath.Join(*incidentDir, name+".json.gz")
				in, err := loadIncident(file)
				if err != nil {
					backend, err := proc.RedisAt(recording.RequireServerOf(t, v))
					check(t, err)
					in = playIncident(t, kind, backend, seed)
					if *incidentDir != "" {
						data, err := json.Marshal(in)
						check(t, err)
						check(t, os.WriteFile(file, compress(data), 0o644))
					}
				}
				if strings.HasSuffix(kind.name, restarted) {
					afterRestart.add(t, in, seed)
				} else {
					total.add(t, in, seed)
				}
			})
		}
	})
	t.Logf("%v\nwith restarted sentinels, %v\nnot played: %d", &total, &afterRestart, count-total.played-afterRestart.played)
	if min(total.whole, total.logsOnly)*100 < total.played*95 || afterRestart.whole*100 < afterRestart.played*95 {
		t.Error("want at least 95 % with all files and, unless sentinels have restarted, with logs only")
	}
}

// TestRecordedIncidents is like TestGroundTruth for a few incidents that it has recorded.
func TestRecordedIncidents(t *testing.T) {
	files, err := filepath.Glob("testdata/incidents/*.json.gz")
	check(t, err)
	for seed, file := range files {
		in, err := loadIncident(file)
		check(t, err)
		t.Run(in.Kind, func(t *testing.T) {
			var s score
			if s.add(t, in, uint64(seed)); s.whole == 0 || s.logsOnly == 0 && !strings.HasSuffix(in.Kind, restarted) {
				t.Error("it isn't explained in full")
			}
		})
	}
	if len(files) == 0 {
		t.Error("found no recorded incidents")
	}
}

// TestDamagedLinesDontPanic deletes and swaps words, as people do when they mask a paste.
func TestDamagedLinesDontPanic(t *testing.T) {
	testset.All.Only(t)
	files, err := filepath.Glob("testdata/incidents/*.json.gz")
	check(t, err)
	for seed := range testset.SampleSize(5, 20) * len(files) {
		in, err := loadIncident(files[seed%len(files)])
		check(t, err)
		random := rand.New(rand.NewPCG(uint64(seed), 0))
		var input evidence.Input
		for _, n := range in.Nodes {
			words := strings.Split(n.Log+n.Conf+expand(reply(masterFields)), " ")
			for range len(words) / (5 + random.IntN(50)) {
				words[random.IntN(len(words))] = []string{"", "\n", words[random.IntN(len(words))]}[random.IntN(3)]
			}
			check(t, input.Add(n.Name, strings.NewReader(strings.Join(words, " "))))
		}
		report, err := input.Explain()
		check(t, err)
		report.Anonymize()
		for _, f := range report.Findings {
			if len(f.Evidence) == 0 {
				t.Errorf("seed %d: %q has no evidence", seed, f.Text)
			}
		}
	}
}

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func loadIncident(file string) (in incident, err error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return in, err
	}
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return in, err
	}
	return in, json.NewDecoder(r).Decode(&in)
}

type score struct {
	mu                                      sync.Mutex
	played, whole, logsOnly, partial, wrong int
}

const partialRounds = 5

func (s *score) String() string {
	return fmt.Sprintf("of %d incidents, explained in full: %d with all files, %d with logs only; with parts missing, %d of %d; false reports: %d",
		s.played, s.whole, s.logsOnly, s.partial, partialRounds*s.played, s.wrong)
}

// add explains an incident with all its files, with its logs only, and then with some dropped or cut. It fails the test for anything false.
func (s *score) add(t *testing.T, in incident, seed uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.played++
	for round := range uint64(2 + partialRounds) {
		random := rand.New(rand.NewPCG(seed, round))
		nodes := slices.Clone(in.Nodes)
		for i := 0; round == 1 && i < len(nodes); i++ {
			nodes[i].Conf = ""
		}
		if round > 1 {
			nodes = dropSome(nodes, random)
		}
		var input evidence.Input
		for _, f := range dirty(nodes, random) {
			check(t, input.Add(f.name, bytes.NewReader(f.data)))
		}
		report, err := input.Explain()
		check(t, err)
		wrong, missing := in.judge(report, round <= 1)
		switch {
		case len(wrong) > 0:
			s.wrong++
			t.Errorf("round %d is wrong: %s", round, strings.Join(wrong, "; "))
		case len(missing) > 0 && round == 0:
			t.Logf("with all files, it misses %s", missing)
		case round == 0:
			s.whole++
		case len(missing) == 0 && round == 1:
			s.logsOnly++
		case round == 1:
			t.Logf("with logs only, it misses %s", missing)
		case len(missing) == 0:
			s.partial++
		}
	}
}

// dropSome keeps some of the nodes, and cuts the beginning or the end off some of their logs.
func dropSome(nodes []playedNode, random *rand.Rand) []playedNode {
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	nodes = nodes[:1+random.IntN(len(nodes)-1)]
	for i := range nodes {
		lines := slices.Collect(strings.Lines(nodes[i].Log))
		switch cut := random.IntN(len(lines) - 1); random.IntN(4) {
		case 0:
			lines = lines[cut:]
		case 1:
			lines = lines[:max(cut, min(8, len(lines)))]
		}
		if nodes[i].Log = strings.Join(lines, ""); random.IntN(2) == 0 {
			nodes[i].Conf = ""
		}
	}
	return nodes
}

type inputFile struct {
	name string
	data []byte
}

var stampPattern = regexp.MustCompile(`^\d+(:\w )(\d\d \w+ \d+ [\d:.]+)`)

// dirty returns the logs as people paste them.
func dirty(nodes []playedNode, random *rand.Rand) (files []inputFile) {
	const layout = "02 Jan 2006 15:04:05.000"
	prefix := []string{"", "", "\x1b[36m%s  |\x1b[0m ", "[pod/%s/redis] 2026-01-02T03:04:05.678901234Z ", "Jan 02 03:04:05 %s redis-server[77]: "}[random.IntN(5)]
	inOneFile, hasZones, inContainers := random.IntN(2) == 0, random.IntN(2) == 0, random.IntN(2) == 0
	var all []string
	for _, n := range nodes {
		zone := time.Duration(0)
		if hasZones {
			zone = []time.Duration{0, time.Hour, 8 * time.Hour, -5 * time.Hour, 330 * time.Minute}[random.IntN(5)]
		}
		var lines []string
		for line := range strings.Lines(n.Log) {
			if m := stampPattern.FindStringSubmatch(line); m != nil {
				at, _ := time.Parse(layout, m[2]) // the pattern has matched
				if line = strings.Replace(line, m[2], at.Add(zone).Format(layout), 1); inContainers {
					line = "1" + line[strings.IndexByte(line, ':'):]
				}
			}
			if head, text, ok := strings.Cut(line, "failover before "); ok {
				at, _ := time.Parse(time.ANSIC+"\n", text) // a server wrote it
				line = head + "failover before " + at.Add(zone).Format(time.ANSIC+"\n")
			}
			lines = append(lines, strings.Replace(prefix, "%s", n.Name, 1)+line)
		}
		if random.IntN(4) == 0 {
			slices.Reverse(lines)
		}
		if inOneFile {
			all = append(all, "The log of the next node:\n```\n$ cat redis.log\n"+strings.Join(lines, "")+"```\n")
		} else {
			files = append(files, inputFile{"logs/" + n.Name + ".log", encode(strings.Join(lines, ""), random)})
		}
		if n.Conf != "" {
			files = append(files, inputFile{n.Name + "/redis.conf", []byte(n.Conf)})
		}
	}
	if inOneFile {
		files = append(files, inputFile{"paste.md", encode(strings.Join(all, "\n"), random)})
	}
	return files
}

func encode(text string, random *rand.Rand) []byte {
	switch random.IntN(5) {
	case 0:
		return []byte(strings.ReplaceAll(text, "\n", "\r\n"))
	case 1:
		data, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+text))) // the type has a fixed size
		return data
	case 2:
		return compress([]byte(text))
	}
	return []byte(text)
}

func compress(data []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(data) // a buffer doesn't fail
	_ = w.Close()
	return out.Bytes()
}
