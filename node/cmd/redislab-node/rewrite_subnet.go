package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"redislab/node/base/files"
)

// subnetEnv is the environment variable with the first three numbers of the addresses of all nodes, as in 10.77.2. The compose files set it.
const subnetEnv = "REDISLAB_NET"

// peerLinePattern matches the lines in which replicas and sentinels store whom they know. Its second group is the subnet of that address. It is
// compiled only when it is needed, because that takes 2 % of a start.
const peerLinePattern = `(?m)^((?:replicaof|slaveof|sentinel (?:monitor|known-\w+) \S+) )(\d+\.\d+\.\d+)(\.\d+ )`

// rewriteSubnet updates the addresses in the configuration file that args name, if the topology has moved to another subnet since the last
// start. Otherwise every node would look for the others at their old addresses for ever. Addresses in other subnets stay.
func rewriteSubnet(args []string, now string) error {
	if now == "" || len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return nil
	}
	file, memo := args[0], args[0]+".subnet"
	text, err := os.ReadFile(file)
	if err != nil {
		return nil // the server says why it cannot read its file
	}
	peerLine := regexp.MustCompile(peerLinePattern)
	before, err := os.ReadFile(memo)
	if first := peerLine.FindSubmatch(text); errors.Is(err, fs.ErrNotExist) && first != nil {
		before = first[2]
	}
	if err == nil && string(before) == now {
		return nil
	}
	moved := peerLine.ReplaceAllStringFunc(string(text), func(line string) string {
		if m := peerLine.FindStringSubmatch(line); m[2] == string(before) {
			return m[1] + now + m[3]
		}
		return line
	})
	if moved != string(text) {
		err := files.Replace(file, strings.NewReader(moved), files.ReplaceOptions{Perm: files.Private})
		if err != nil {
			return fmt.Errorf("%s has changed from %s to %s, but the addresses in %s cannot be updated: %w", subnetEnv, before, now, file, err)
		}
		fmt.Printf("%s has changed from %s to %s: updated the addresses in %s\n", subnetEnv, before, now, file)
	}
	_ = os.WriteFile(memo, []byte(now), 0o644) // without it, the first address in the file tells the old subnet
	return nil
}
