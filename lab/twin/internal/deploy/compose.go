package deploy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/interpolation"
	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// project is a Compose project while it is read.
type project struct {
	*reading
	dir          string
	generator    string        // the script that has written some of its files
	projectName  string        // if a file gives it
	layers       []string      // the Compose files, in the order that they merge
	variables    types.Mapping // from .env
	model        object
	services     types.Services
	otherKeys    map[string]object // by service: the keys that aren't in model, and may matter
	bases        map[string]string // by service: the one that it extends
	containers   []*container      // those that run a server or a sentinel
	all          []*container      // also those that can't start
	creations    []creation
	flawed       [][]string // the services that have each of Flaws
	lookups      []string   // the hosts whose IPs a command has asked for
	hostIP       string     // the address that was taken for the Docker host's
	hostVariable string     // likewise
	unknownHost  string     // that a process names, and no service has
	usesNames    bool
	isJoined     bool // its files are separate projects that run together
	isSwarm      bool
	isBroken     bool // a flaw leaves no master or no cluster
	steps        int  // containers, commands and includes so far
}

var (
	variableUse   = regexp.MustCompile(`\$\$|\$\{(\w+)(?::?\?[^}]*)?\}|\$([A-Za-z_]\w*)`)
	unsetVariable = regexp.MustCompile(`unset-(\w+)-variable`)
	mergeTag      = regexp.MustCompile(`: +(!reset|!override)\b`)
	serverName    = regexp.MustCompile(`(?i)redis|valkey|sentinel|keydb|dragonfly`)
	proxyName     = regexp.MustCompile(`(?i)haproxy|twemproxy|nutcracker|predixy|envoy|keepalived|(redis|sentinel|cluster).*proxy`)
	toolName      = regexp.MustCompile(`(?i)exporter|insight|commander|admin|dashboard|manager|client|proxy|bench|` +
		`(\b|_)(g?ui|app|api|web|webui|stat|demo|example)(\b|_)`)
	hostConstraint = regexp.MustCompile(`^node\.(?:hostname|id) *== *(\S+)$`)
)

func placeholder(variable string) string { return "unset-" + variable + "-variable" }

// readFiles reads the project, and reports whether it has Redis or may have.
func (p *project) readFiles(files []string) bool {
	p.readVariables()
	p.services = p.load(files)
	if p.Refusal != nil {
		return slices.ContainsFunc(files, func(file string) bool {
			text, ok := p.input.read(file)
			return !ok || serverName.MatchString(text)
		})
	}
	p.isSwarm, p.editor = p.isStack(), p.change
	p.HasNoFixedIPs = p.isSwarm
	for _, s := range p.active(p.services) {
		p.enter(s.Name)
		if s.GetScale()+len(p.containers) > maxProcesses {
			p.unsupported("replicas")
		}
		for i := 0; i < s.GetScale() && p.step(); i++ {
			p.start(s, i+1)
		}
	}
	p.connect()
	p.checkHostIP()
	for i, flaw := range p.Flaws {
		p.Flaws[i].Text = say.Textf("%s: %s.", "%s：%s。", strings.Join(p.flawed[i], ", "), flaw.Text)
	}
	if p.isSwarm {
		p.assume("This is a Swarm stack, so a restart replaces the container. Containers without a hostname constraint fail one at a time.",
			"这是 Swarm 部署，重启会替换容器。没有主机名约束的容器各自单独故障。")
	} else {
		p.assume("Containers run without --scale and fail one at a time. If their one Docker host fails, all of them do.",
			"容器不带 --scale 启动，各自单独故障。如果唯一的 Docker 主机故障，所有容器都会停止。")
	}
	p.isSingle = len(p.services) == 1 && p.services[sortedKeys(p.services)[0]].Deploy == nil && len(p.all) <= 1
	return p.Refusal != nil || len(p.all) > 0
}

func (p *project) enter(service string) {
	p.where = say.Textf("%s, service %s", "%s，服务 %s", p.Source, service)
}

func (p *project) declared(section, name string) object {
	o, _ := at[object](p.model, section)[name].(object)
	return o
}

func (p *project) hostPath(name string) string {
	if filepath.IsAbs(name) || strings.HasPrefix(name, "~") {
		return filepath.Clean(name)
	}
	return filepath.Join(p.dir, name)
}

func (p *project) readEnv(name string) types.Mapping {
	env, text := types.Mapping{}, p.need(p.hostPath(name))
	lookup := func(variable string) (string, bool) { // the parser would take the file's own variables from env, without a limit
		value, ok := p.variables[variable]
		if !ok {
			value, ok = env[variable]
		}
		return p.expanded(value), ok
	}
	defer func(where say.Text) { p.where = where }(p.where)
	p.where = say.Textf("%s, %s", "%s，%s", p.where, name)
	if !p.maySubstitute(text) || dotenv.ParseWithFormat(strings.NewReader(text), name, env, lookup, dotenv.DotEnv) != nil {
		p.refuse("%s is not a valid file of variables", "%s 不是有效的变量文件", name)
		return types.Mapping{}
	}
	return env
}

// substitute replaces variables as Compose does, but an unset one by a placeholder: the user's shell may well set it.
func (r *reading) substitute(text string, lookup template.Mapping) (string, error) {
	if !r.maySubstitute(text) {
		return "", nil
	}
	return template.Substitute(variableUse.ReplaceAllStringFunc(text, func(use string) string {
		name := variableUse.ReplaceAllString(use, "$1$2")
		if _, ok := lookup(name); ok || name == "" {
			return use
		}
		return placeholder(name)
	}), func(name string) (string, bool) {
		value, ok := lookup(name)
		return r.expanded(value), ok
	})
}

func (p *project) requireSet(text string) {
	p.requireComputed(text)
	if m := commandOutput.FindStringSubmatch(text); m != nil {
		p.refuse("can't tell its configuration, which depends on what `%s` prints or decides at run time",
			"无法判断其配置：它取决于 `%s` 在运行时的输出或判断", strings.ReplaceAll(m[1], "_", "-"))
	}
	if m := unsetVariable.FindStringSubmatch(text); m != nil {
		p.refuse("the value of %s is unknown; set it in %s", "%s 的值未知，请在 %s 中设置", m[1], p.hostPath(".env"))
	}
}

func (p *project) invalid() {
	p.refuse("this is not a valid Compose file; `docker compose config` says why",
		"这不是有效的 Compose 文件，`docker compose config` 会给出原因")
}

// noFiles claims every file that compose-go would open for extends, and refuses it.
type noFiles struct{ *project }

func (noFiles) Accept(string) bool { return true }
func (noFiles) Dir(string) string  { return "" }
func (n noFiles) Load(_ context.Context, name string) (string, error) {
	n.refuseMerge("extends: " + name)
	return "", fs.ErrPermission
}

func (p *project) refuseMerge(what string) {
	p.refuse("`%s` isn't followed; save the output of `docker compose config` beside the file and name that",
		"不支持 `%s`，请把 `docker compose config` 的输出保存在该文件旁并指定它", what)
}

// load merges the files. It takes only those steps of compose-go that don't use the disk.
func (p *project) load(files []string) (services types.Services) {
	defer func() {
		if recover() != nil { // compose-go relies on its schema check, which old files fail
			p.invalid()
		}
	}()
	details := types.ConfigDetails{Environment: types.Mapping{}}
	for _, file := range files {
		details.ConfigFiles = append(details.ConfigFiles, types.ConfigFile{Filename: file, Content: []byte("{}"), Config: p.parse(file)})
	}
	if p.Refusal != nil {
		return nil
	}
	var err error
	p.model, err = loader.LoadModelWithContext(context.Background(), details, func(o *loader.Options) {
		o.SetProjectName("input", true)
		o.SkipValidation, o.SkipInterpolation, o.SkipNormalization, o.SkipInclude, o.ResolvePaths = true, true, true, true, false
		o.ResourceLoaders = []loader.ResourceLoader{noFiles{p}}
	})
	if err != nil || loader.Transform(p.model["services"], &services) != nil {
		p.requireSet(fmt.Sprint(p.model))
		p.invalid()
	}
	return services
}

// parse returns a file in today's format, with its variables replaced.
func (p *project) parse(file string) object {
	text := p.need(file)
	docs, err := documents(text)
	if err != nil {
		p.where = say.Textf("%s", "%s", file)
		if errors.Is(err, errNotYAML) {
			p.refuse("this is not a valid Compose file (%s); `docker compose config` says why", "这不是有效的 Compose 文件（%s），`docker compose config` 会给出原因", err)
		}
		p.refuseFor(err)
	}
	if err != nil || len(docs) != 1 {
		p.invalid()
		return object{}
	}
	doc, err := interpolation.Interpolate(docs[0], interpolation.Options{LookupValue: p.variables.Resolve, Substitute: p.substitute})
	switch {
	case err != nil:
		p.invalid()
	case doc["include"] != nil:
		p.refuseMerge("include")
	case mergeTag.MatchString(text):
		p.refuseMerge(mergeTag.FindStringSubmatch(text)[1])
	case doc["services"] == nil && doc["version"] == nil:
		doc = object{"services": doc}
	}
	for _, section := range []string{"networks", "volumes", "configs", "secrets"} {
		for _, entry := range at[object](doc, section) {
			if name := at[string](entry, "external.name"); name != "" { // compose-go would log a warning
				entry.(object)["external"], entry.(object)["name"] = true, name
			}
		}
	}
	if p.isJoined {
		p.adopt(file, doc)
	}
	p.projectName = cmp.Or(at[string](doc, "name"), p.projectName)
	for name, value := range at[object](doc, "services") {
		service, _ := value.(object)
		p.setAside(name, service)
		if ports, ok := service["ports"].([]any); ok {
			service["ports"] = slices.DeleteFunc(ports, func(port any) bool { return unsetVariable.MatchString(fmt.Sprint(port)) })
		}
	}
	p.checkServices(at[object](doc, "services"))
	p.checkServices(at[object](doc, "jobs"))
	return doc
}

// active returns the services that start, in the order of their names.
func (p *project) active(services types.Services) (active []types.ServiceConfig) {
	var off []string
	running := 0
	for _, name := range sortedKeys(services) {
		s := services[name]
		isRedis := parseImage(s.Image).product != "" || looksLikeServer(name)
		switch {
		case s.HasProfile(strings.Split(p.variables["COMPOSE_PROFILES"], ",")):
			active = append(active, s)
			if isRedis {
				running++
			}
		case isRedis:
			off = lists.AppendNew(off, s.Profiles[0])
		}
	}
	switch list := strings.Join(off, ", "); {
	case off == nil:
	case running > 1 || p.variables["COMPOSE_PROFILES"] != "":
		p.assume("These profiles are off: %s.", "这些 profile 未启用：%s。", list)
	case len(off) == 1 && list != "":
		p.assume("The profile %s is on.", "profile %s 已启用。", list)
		p.variables["COMPOSE_PROFILES"] = list
		return p.active(services)
	default:
		p.refuse("Redis is in the profiles %s; choose with COMPOSE_PROFILES in .env",
			"Redis 分属 profile %s，请在 .env 中用 COMPOSE_PROFILES 选择", list)
	}
	return active
}

func looksLikeServer(name string) bool {
	return serverName.MatchString(name) && !toolName.MatchString(name)
}

// place takes the host, the restart policy and the limits of a container's service.
func (c *container) place() {
	s := c.service
	policy := s.Restart
	deploy := cmp.Or(s.Deploy, &types.DeployConfig{})
	if deploy.RestartPolicy != nil || c.isSwarm {
		policy = cmp.Or(cmp.Or(deploy.RestartPolicy, &types.RestartPolicy{}).Condition, "any")
	}
	c.requireSet(policy + fmt.Sprint(deploy.Placement.Constraints))
	c.IsRestarted = policy != "" && !oneOf(policy, "no none false") && !c.isKeptAlive
	if deploy.Mode == "global" && c.isSwarm {
		c.unsupported("mode: global")
	}
	for _, constraint := range deploy.Placement.Constraints {
		if m := hostConstraint.FindStringSubmatch(constraint); m != nil {
			c.Host = m[1]
		}
	}
	if s.MemLimit > 0 || deploy.Resources.Limits != nil && deploy.Resources.Limits.MemoryBytes > 0 {
		c.assume("No container reaches its memory limit.", "没有容器达到内存上限。")
	}
}
