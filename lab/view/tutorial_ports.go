package view

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/say"
)

// TutorialNode returns the ID of the node that tutorials put on a port: "node-2" for 8002 and 6380, "sentinel-1" for 19001 and 26379.
// It returns "" for any other port.
func TutorialNode(port string) string {
	const maxNodes = 8
	number, _ := strconv.Atoi(port) // 0 is in no range
	for first, name := range map[int]string{6379: "node", 7001: "node", 8001: "node", 9001: "node", 19001: "sentinel", 26379: "sentinel"} {
		if number >= first && number < first+maxNodes {
			return name + "-" + strconv.Itoa(number-first+1)
		}
	}
	return ""
}

var ipv4Pattern = regexp.MustCompile(`^(\d+\.){3}\d+$`)

// Addrs holds the address of each node of a lab by its ID.
type Addrs map[string]string

// MeantBy returns the ID of the node that an address from a tutorial stands for: the node on that port, or else the [TutorialNode].
// It returns "" if the address is a node's own or has no tutorial's port, and in labs whose nodes have their own IP addresses.
func (a Addrs) MeantBy(host, port string) string {
	const loopback = "127.0.0.1"
	if host == "localhost" {
		host = loopback
	}
	meant := TutorialNode(port)
	if meant == "" || !ipv4Pattern.MatchString(host) {
		return ""
	}
	for id, addr := range a {
		switch {
		case addr == host+":"+port, !strings.HasPrefix(addr, loopback+":"):
			return ""
		case addr == loopback+":"+port:
			meant = id
		}
	}
	if a[meant] == "" {
		return ""
	}
	return meant
}

// CheckPeer returns an error if a command or a directive, such as "slaveof 192.168.1.1 8001", would connect a node to a tutorial's address
// that is not in the lab. Another program may listen there. The error has the line to use instead.
func (a Addrs) CheckPeer(words []string) error {
	hostAt := map[string]int{"replicaof": 1, "slaveof": 1, "migrate": 1, "cluster meet": 2, "sentinel monitor": 3}
	if len(words) < 3 {
		return nil
	}
	at, found := hostAt[strings.ToLower(words[0])]
	if !found {
		at, found = hostAt[strings.ToLower(words[0]+" "+words[1])]
	}
	if !found || at+1 >= len(words) {
		return nil
	}
	id := a.MeantBy(words[at], words[at+1])
	if id == "" {
		return nil
	}
	fixed := slices.Clone(words)
	fixed[at], fixed[at+1], _ = strings.Cut(a[id], ":")
	return say.Errorf("%s is not in this lab. For %s, use: %s", "%s 不在这个实验环境中。要连接 %s，请改用：%s",
		words[at]+":"+words[at+1], id, strings.Join(fixed, " "))
}
