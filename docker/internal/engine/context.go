package engine

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"redislab/lab/say"
)

// currentContext returns the engine of the current Docker context, or the zero Endpoint for the default context.
func (s Settings) currentContext() (Endpoint, error) {
	config := struct{ CurrentContext string }{s.Context}
	if s.Context == "" {
		err := readJSON(filepath.Join(s.ConfigDir, "config.json"), &config)
		isAbsent := errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission) // as in another user's HOME
		if err != nil && !isAbsent {
			return Endpoint{}, say.Errorf("cannot tell the current Docker context: %w\nfix that file, or set DOCKER_HOST",
				"无法确定当前的 Docker 上下文：%w\n请修正该文件，或设置 DOCKER_HOST", err)
		}
	}
	if config.CurrentContext == "" || config.CurrentContext == "default" {
		return Endpoint{}, nil
	}
	e, err := s.readContext(config.CurrentContext)
	if err != nil {
		return e, say.Errorf("cannot use the Docker context %q: %w\nchoose another with `docker context use NAME`",
			"无法使用 Docker 上下文 %q：%w\n请用 `docker context use NAME` 另选一个", config.CurrentContext, err)
	}
	return e, nil
}

func (s Settings) readContext(name string) (Endpoint, error) {
	var meta struct {
		Endpoints map[string]struct {
			Host          string
			SkipTLSVerify bool
		}
	}
	id := fmt.Sprintf("%x", sha256.Sum256([]byte(name)))
	err := readJSON(filepath.Join(s.ConfigDir, "contexts", "meta", id, "meta.json"), &meta)
	e := Endpoint{Host: meta.Endpoints["docker"].Host, Context: name}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return e, say.Errorf("%s has no such context", "%s 中没有这个上下文", s.ConfigDir)
	case err != nil:
		return e, err
	case e.Host == "":
		return e, say.Errorf("it names no engine", "它没有指定引擎")
	case e.IsLocal():
		return e, nil
	case meta.Endpoints["docker"].SkipTLSVerify:
		return e, say.Errorf("the lab doesn't support skip-tls-verify", "实验环境不支持 skip-tls-verify")
	}
	existing := func(file string) string {
		path := filepath.Join(s.ConfigDir, "contexts", "tls", id, "docker", file)
		if _, err := os.Stat(path); errors.Is(err, fs.ErrNotExist) {
			return ""
		}
		return path
	}
	if existing("ca.pem") != "" || existing("cert.pem") != "" {
		e.tlsOpts = append(e.tlsOpts, withCertificates(existing))
	}
	return e, nil
}

// readJSON accepts an empty file, as the docker command does.
func readJSON(path string, into any) error {
	data, err := os.ReadFile(path)
	if err != nil || len(bytes.TrimSpace(data)) == 0 {
		return err
	}
	if err := json.Unmarshal(data, into); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}
