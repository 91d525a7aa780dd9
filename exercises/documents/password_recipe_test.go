//go:build unix

package documents_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"

	"redislab/node/testkit/freeport"
	"redislab/node/testkit/testset"
)

// passwordRecipe has the lines that document 1 tells people to put into their files.
type passwordRecipe struct{ node, sentinel string }

func readPasswordRecipe(t *testing.T, lang string) passwordRecipe {
	return passwordRecipe{
		node:     linesInStep(t, "build_replicas."+lang+".md", "password", `(?:requirepass|masterauth) \w+`),
		sentinel: linesInStep(t, "build_sentinels."+lang+".md", "start", `sentinel [\w-]+ mymaster \w+`),
	}
}

// linesInStep returns the code in a step's text that matches a pattern, a line for each match.
func linesInStep(t *testing.T, file, step, pattern string) (lines string) {
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## "+step+":")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, match := range regexp.MustCompile("`("+pattern+")`").FindAllStringSubmatch(section, -1) {
		lines += match[1] + "\n"
	}
	return lines
}

func TestPasswordRecipeIsTheSameInBothLanguages(t *testing.T) {
	en, zh := readPasswordRecipe(t, "en"), readPasswordRecipe(t, "zh")
	if en != zh || !strings.Contains(en.sentinel, "down-after-milliseconds") {
		t.Errorf("recipes = %q and %q, want the same one, with down-after-milliseconds", en, zh)
	}
}

func TestPasswordRecipeSurvivesAFailoverOnRealRedis(t *testing.T) {
	testset.All.Only(t)
	server := testset.Peer(t, "redis-server")
	t.Parallel()
	recipe := readPasswordRecipe(t, "en")
	nodeConfig := recipe.node + "repl-diskless-sync-delay 0\n"
	master := startRealServer(t, server, nodeConfig)
	replicas := map[string]realServer{}
	for range 2 {
		replica := startRealServer(t, server, nodeConfig+"replicaof 127.0.0.1 "+master.port+"\n")
		replicas[replica.port] = replica
		replica.awaitInfo(t, "master_link_status:up")
	}
	// With several sentinels, a split vote would delay the failover by six minutes.
	monitor := "sentinel monitor mymaster 127.0.0.1 " + master.port + " 1\n"
	sentinel := startRealServer(t, server, monitor+recipe.sentinel, "--sentinel")
	sentinel.awaitInfo(t, "status=ok,address=127.0.0.1:"+master.port+",slaves=2")

	if err := master.process.Kill(); err != nil {
		t.Fatal(err)
	}
	var newMaster realServer
	asker := sentinel.client(t, "")
	eventually(t, func() string {
		addr, err := asker.Do(t.Context(), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster").StringSlice()
		if err != nil || addr[1] == master.port {
			return fmt.Sprintf("the sentinel names %v, %v; want a replica", addr, err)
		}
		newMaster = replicas[addr[1]]
		return ""
	})
	if err := newMaster.client(t, "").Set(t.Context(), "k", "v", 0).Err(); !redis.HasErrorPrefix(err, "NOAUTH") {
		t.Errorf("SET on the new master without a password: %v, want NOAUTH", err)
	}
	delete(replicas, newMaster.port)
	for _, replica := range replicas {
		replica.awaitInfo(t, "master_port:"+newMaster.port+"\r\nmaster_link_status:up")
	}
}

// realServer is a redis-server that runs until its test ends.
type realServer struct {
	port, password string
	process        *os.Process
}

func startRealServer(t *testing.T, program, config string, args ...string) realServer {
	s := realServer{port: strconv.Itoa(freeport.For(t))}
	if match := regexp.MustCompile(`requirepass (\w+)`).FindStringSubmatch(config); match != nil {
		s.password = match[1]
	}
	file := filepath.Join(t.TempDir(), "redis.conf")
	if err := os.WriteFile(file, []byte("bind 127.0.0.1\nport "+s.port+"\n"+config), 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), program, append([]string{file}, args...)...)
	cmd.Dir = filepath.Dir(file)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the context's end has killed it
	s.process = cmd.Process
	return s
}

func (s realServer) client(t *testing.T, password string) *redis.Client {
	c := redis.NewClient(&redis.Options{Addr: "127.0.0.1:" + s.port, Password: password})
	t.Cleanup(func() { _ = c.Close() })
	return c
}

func (s realServer) awaitInfo(t *testing.T, want string) {
	c := s.client(t, s.password)
	eventually(t, func() string {
		if info, err := c.Info(t.Context()).Result(); !strings.Contains(info, want) {
			return fmt.Sprintf("INFO of port %s lacks %q: %v\n%s", s.port, want, err, info)
		}
		return ""
	})
}
