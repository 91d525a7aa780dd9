package gateway

import (
	"net/url"
	"os"
	"slices"
	"strings"

	"redislab/lab/backend"
)

// Addresses is what a program needs to connect to a lab. sweep.Addresses explains the fields.
type Addresses struct {
	Addr, URL                    string
	Nodes, Sentinels             []string
	MasterName, Password, CAFile string
}

// Describe returns the addresses of some nodes. endpoint and caFile are "" if the lab has none.
func Describe(nodes []backend.NodeSpec, addrOf func(id string) string, endpoint, caFile string) Addresses {
	a := Addresses{CAFile: caFile}
	for _, n := range nodes {
		if len(n.Watches) > 0 && a.MasterName == "" {
			a.MasterName = n.Watches[0].Name
		}
		if n.Sentinel {
			a.Sentinels = append(a.Sentinels, addrOf(n.ID))
			continue
		}
		a.Nodes = append(a.Nodes, addrOf(n.ID))
		if a.Addr == "" && n.Follows == "" {
			a.Addr, a.Password = addrOf(n.ID), n.Password()
		}
	}
	if endpoint != "" {
		a.Addr = endpoint
	}
	first := url.URL{Scheme: "redis", Host: a.Addr}
	if a.Password != "" {
		first.User = url.UserPassword("default", a.Password) // redis-cli would send an empty name as it is
	}
	if caFile != "" {
		first.Scheme = "rediss"
	}
	a.URL = first.String()
	return a
}

// Variables returns the addresses as environment variables.
func (a Addresses) Variables() map[string]string {
	variables := map[string]string{"REDIS_URL": a.URL, "REDIS_NODES": strings.Join(a.Nodes, ",")}
	for name, value := range a.optionalVariables() {
		if value != "" {
			variables[name] = value
		}
	}
	return variables
}

// optionalVariables returns the variables that only some labs set.
func (a Addresses) optionalVariables() map[string]string {
	return map[string]string{
		"REDIS_SENTINELS": strings.Join(a.Sentinels, ","), "REDIS_MASTER_NAME": a.MasterName,
		"REDIS_PASSWORD": a.Password, "REDIS_CA_FILE": a.CAFile,
	}
}

// Environ returns this process's environment with a lab's variables, and without those of another deployment.
func Environ(variables map[string]string) []string {
	optional := Addresses{}.optionalVariables()
	env := slices.DeleteFunc(os.Environ(), func(entry string) bool {
		name, _, _ := strings.Cut(entry, "=")
		_, isOptional := optional[name]
		return isOptional || variables[name] != ""
	})
	for name, value := range variables {
		env = append(env, name+"="+value)
	}
	return env
}
