package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"redislab/node/base/files"
	"redislab/node/engine/config"
	"redislab/node/redis/version"
	"redislab/node/resp"
)

// directiveEnvPrefix is the prefix of environment variables that set a directive: REDISLAB_CONF_MAXMEMORY=100mb.
const directiveEnvPrefix = "REDISLAB_CONF_"

// initialConfEnv is the environment variable with the text of a configuration file that does not exist yet.
const initialConfEnv = "REDISLAB_CONF"

// writeInitialConf writes the configuration file that args name, unless it exists. Replicas and sentinels store in that file whom they
// follow. So it must be in the container's volume, which is empty before the first start.
func writeInitialConf(args []string, text string) error {
	if text == "" || len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return nil
	}
	file, err := os.OpenFile(args[0], os.O_CREATE|os.O_EXCL|os.O_WRONLY, files.Private)
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", initialConfEnv, err)
	}
	_, err = file.WriteString(text)
	return errors.Join(err, file.Close())
}

// splitValue splits a value as redis.conf does, and reports whether its quotes are balanced. The value of a directive that accepts any text,
// such as a password, is not split, because it may contain blanks and quotes. Only quotes around all of it are removed.
func splitValue(directive, value string) (words []string, ok bool) {
	words, ok = resp.SplitArgs(value)
	if isStringDirective(directive) {
		value = strings.TrimRight(value, "\r\n") // a secret that is mounted as a file usually ends with a line break
		quoted := len(words) == 1 && len(value) > 1 && strings.ContainsAny(value[:1], `"'`) && value[0] == value[len(value)-1]
		if !ok || !quoted {
			return []string{value}, true
		}
	}
	if len(words) == 0 {
		words = []string{""}
	}
	return words, ok
}

// isStringDirective reports whether the value of a directive is a single text.
func isStringDirective(directive string) bool {
	return directive == "dir" || slices.ContainsFunc(config.Table(version.All), func(i config.Info) bool {
		return i.Kind == "string" && (i.Name == directive || slices.Contains(i.Aliases, directive))
	})
}

// withEnvironment adds the directives from the environment to the command line. They come after the configuration file and before the
// arguments, because the last one wins.
func withEnvironment(args, environment []string) ([]string, error) {
	if os.Getenv(daemonEnv) != "" {
		return args, nil // the process that started the daemon has added them
	}
	var directives []string
	for _, variable := range slices.Sorted(slices.Values(environment)) {
		name, value, _ := strings.Cut(variable, "=")
		directive, ok := strings.CutPrefix(name, directiveEnvPrefix)
		if !ok {
			continue
		}
		directive = strings.ReplaceAll(strings.ToLower(directive), "_", "-")
		words, ok := splitValue(directive, value)
		if !ok {
			return nil, fmt.Errorf("%s: unbalanced quotes", name) // the value may hold a password
		}
		directives = append(append(directives, "--"+directive), words...)
	}
	first := 0
	if len(args) > 0 && !strings.HasPrefix(args[0], "--") {
		first = 1 // the file, or "-"
	}
	return slices.Concat(args[:first], directives, args[first:]), nil
}
