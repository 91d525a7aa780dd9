package deploy

import (
	"cmp"
	"errors"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

const maxProcesses = 250 // as in a lab

// Read finds the deployment files among files and folders. It returns an error only for a path that doesn't exist.
func Read(paths ...string) (*Deployment, error) { return read(paths, &input{}, func(*Deployment) {}) }

// AsIntended reads the files again, and keeps the processes that flaws would leave out.
func (d *Deployment) AsIntended() (*Deployment, error) {
	return read(d.paths, &input{overlay: d.edited, keepsFailed: true}, func(*Deployment) {})
}

// read is Read with the options of an empty input. It calls use before it closes the input.
func read(paths []string, in *input, use func(*Deployment)) (*Deployment, error) {
	s := &survey{input: in, zones: map[string]string{}}
	defer s.close()
	for _, path := range paths {
		if path == "-" {
			continue
		}
		if err := s.add(filepath.Clean(path)); err != nil {
			return nil, err
		}
	}
	seen := map[string]bool{}
	for _, file := range s.files {
		if !seen[absolute(file)] {
			s.classify(file)
		}
		seen[absolute(file)] = true
	}
	for i, pod := range s.pods {
		s.pods[i].Zone = s.zones[pod.Host]
	}
	found := slices.Concat(s.readComposeFiles(), s.readCharts(), s.foreign)
	d := s.choose(found).Deployment
	for _, file := range slices.Concat(s.composeFiles, s.yamlFiles) {
		if text, _ := s.read(file); d.Unknown == nil && mentionsRedis.MatchString(filepath.Base(file)+text) {
			r := s.newReading(file)
			if _, err := documents(text); err != nil && !errors.Is(err, errNotYAML) {
				r.refuseFor(err)
			}
			r.refuse("it mentions Redis, but neither as a Compose service nor in a known chart's values; if these are values, name the chart in a comment, such as # bitnami/redis",
				"它提到了 Redis，但既不是 Compose 服务，也不是已知 chart 的 values；如果是 values，请在注释里写明 chart，例如 # bitnami/redis")
			d.Unknown = r.Refusal
		}
	}
	d.Pods, d.Unready = s.pods, s.unready
	for _, r := range slices.Concat(found, s.scripts) {
		d.Files = append(d.Files, r.Files...)
	}
	d.Files = slices.Compact(slices.Sorted(slices.Values(slices.Concat(d.Files, s.tables, s.composeFiles))))
	if d.Refusal != nil {
		d.Processes, d.Assumptions, d.Flaws, d.Unmodelled = nil, nil, nil, nil
	}
	d.paths, d.edited = paths, in.overlay
	use(&d)
	return &d, nil
}

// survey has the files of an input by kind.
type survey struct {
	*input
	composeFiles []string
	yamlFiles    []string   // the others, which may be Helm values
	tables       []string   // kubectl's
	foreign      []*reading // refused deployments
	scripts      []*reading // refused scripts and templates, which may belong to a deployment
	unready      []string
	pods         []Pod
	zones        map[string]string // by host
}

var (
	mentionsRedis = regexp.MustCompile(`(?i)redis|valkey|sentinel`)
	composeShape  = regexp.MustCompile(`(?m)^services:\s*\n\s+[\w."-]+:`)
	composeName   = regexp.MustCompile(`compose.*\.ya?ml$`)
	commentLine   = regexp.MustCompile(`(?m)^\s*#.*`)
	operatorKind  = regexp.MustCompile(`(?m)^(?:  |- )?kind: *["']?(\w*(?:Redis|Valkey)\w*)`)
	workload      = regexp.MustCompile(`kind: *["']?(StatefulSet|Deployment|DaemonSet|Pod|ReplicaSet|ReplicationController)\b(?s:.*)` +
		`(image: *["']?(\S*/)?(redis|valkey)(-sentinel|-cluster|-stack\S*)?[:@"'\s]|(redis|valkey)-server\b)`)
	managedService = regexp.MustCompile(`aws_(elasticache|memorydb)_\w+|AWS::(ElastiCache|MemoryDB)|azurerm_(managed_)?redis\w*|` +
		`Microsoft\.Cache/\w+|google_(redis|memorystore)_\w+|modules/(elasticache|memory-db|memorystore)`)
	// templateMark finds a variable in place of a directive or of one of its arguments.
	templateMark    = regexp.MustCompile(`(^|\s)["']?(\{\{|\{%|<%|\$\{|\$[A-Z_]{2})`)
	passwordLine    = regexp.MustCompile(`(?m)(pass|auth)\b.*\$\w.*`)
	writesConf      = regexp.MustCompile(`(\b(sed|envsubst|cp|tee)\s|>).*`)
	configuresRedis = regexp.MustCompile(`(?i)(redis|valkey)-(server|sentinel)\b.*\s--(port|cluster-|append|save|require|master|maxmem)|` +
		`\b(replicaof|slaveof)\s|sentinel\s+(monitor|set)\s|--cluster\s+(create|add-node)|redis-trib|cluster\s+(meet|addslots|replicate)|` +
		`-cli\b.*config\s+set|(\bsed\s|envsubst|>).*(redis|valkey|sentinel)\S*\.conf|` +
		`(docker\s+run|helm\s+(install|upgrade)).*(redis|valkey)`)
)

func (s *survey) classify(file string) {
	name := strings.ToLower(filepath.Base(file))
	ext := filepath.Ext(name)
	isYAML, isScript := oneOf(ext, ".yml .yaml"), isScriptName(name)
	isConf := strings.Contains(name, ".conf") || oneOf(ext, ".j2 .jinja .jinja2 .erb .tpl .tmpl .template")
	if !isYAML && !isScript && !isConf && !oneOf(ext, ".tf .bicep .json") {
		if ext != "" && !oneOf(ext, ".txt .out .log") && !slices.Contains(s.named, file) {
			return
		}
		head, _ := s.head(file, 1024)
		isScript = strings.HasPrefix(head, "#!")
		if !isScript && !strings.Contains(head, "NAME ") {
			return
		}
	}
	text, _ := s.read(file)
	text = commentLine.ReplaceAllString(text, "")
	refusal := func(en, zh string, args ...any) *reading {
		r := s.newReading(file)
		r.Source = ""
		r.refuse(en, zh, args...)
		return r
	}
	switch {
	case isYAML && (composeName.MatchString(name) || composeShape.MatchString(text) && name[0] != '.' && !isValuesName(name)):
		s.composeFiles = append(s.composeFiles, file)
	case isYAML && operatorKind.MatchString(text):
		s.foreign = append(s.foreign, refusal("an operator decides how this %s resource runs", "这个 %s 资源如何运行由 operator 决定",
			operatorKind.FindStringSubmatch(text)[1]))
	case ext != ".conf" && managedService.MatchString(text):
		s.foreign = append(s.foreign, refusal("%s is a managed service, whose provider decides how it fails over",
			"%s 是托管服务，如何故障转移由服务商决定", managedService.FindString(text)))
	case isYAML && !strings.Contains(text, "{{") && workload.MatchString(text):
		s.foreign = append(s.foreign, refusal("Kubernetes workloads that run Redis aren't read",
			"不支持读取运行 Redis 的 Kubernetes 工作负载"))
	case isScript && configuresRedis.MatchString(strings.ReplaceAll(text, "\\\n", " ")):
		s.scripts = append(s.scripts, refusal("this script starts or configures Redis, and no container runs it",
			"这个脚本会启动或配置 Redis，但没有容器运行它"))
	case isYAML && !strings.Contains(text, "{{"), isYAML && isValuesName(name):
		s.yamlFiles = append(s.yamlFiles, file)
	case (isConf || isYAML) && templateMark.MatchString(passwordLine.ReplaceAllString(text, "")) &&
		(isRedisConf(text) || strings.Contains(name, "compose") && mentionsRedis.MatchString(text) ||
			workload.MatchString(text) || isConf && mentionsRedis.MatchString(name)):
		s.scripts = append(s.scripts, refusal("this template isn't rendered, so its values are unknown",
			"这个模板尚未渲染，其中的值无法得知"))
	case isYAML:
		s.yamlFiles = append(s.yamlFiles, file)
	case s.readTables(text):
		s.tables = append(s.tables, file)
	}
}

// choose returns the only deployment, or a refusal.
func (s *survey) choose(found []*reading) *reading {
	if len(found) == len(s.foreign) {
		return slices.Concat(found, s.scripts, []*reading{{}})[0]
	}
	// Repositories often have a single server for development beside the real deployment.
	isSingle := func(r *reading) bool {
		return r.isSingle || r.Refusal == nil && !r.IsHelm && len(r.Processes) == 1 && r.Flaws == nil
	}
	if rest := slices.DeleteFunc(slices.Clone(found), isSingle); len(found) > 1 && len(rest) == 1 {
		singles := slices.DeleteFunc(slices.Clone(found), func(r *reading) bool { return r == rest[0] })
		found = rest
		found[0].assume("These files have only a single server and are left out: %s.",
			"这些文件只有单个服务器，不予读取：%s。", fileList(singles))
	}
	for _, r := range found { // a script that a container runs changes no other deployment
		s.scripts = slices.DeleteFunc(s.scripts, func(o *reading) bool { return slices.Contains(r.Files, o.Files[0]) })
	}
	if main := defaultAmong(found); main != nil {
		main.assume("%s is what `docker compose up` starts. To check one of these instead, name it: %s.",
			"`docker compose up` 启动的是 %s。如要改为检查下列文件之一，请指定它：%s。",
			main.Source, fileList(slices.DeleteFunc(slices.Clone(found), func(r *reading) bool { return r == main })))
		found = []*reading{main}
	}
	if len(found) > 1 {
		r := &reading{where: say.Textf("%s", "%s", fileList(found))}
		example := cmp.Or(lists.First(found, func(o *reading) bool { return o.Refusal == nil }), found[0])
		r.refuse("these are separate deployments; name the file of one, as in `redislab whatif %s`, or a base file and then its overlay",
			"这些是互相独立的部署，请指定其中一个的文件，例如 `redislab whatif %s`", say.ShellPath(example.Files[0]))
		return r
	}
	r := found[0]
	for _, file := range s.files { // a script may supply the missing file, or repair the flaw
		if (r.missing != "" || r.Refusal == nil && r.Flaws != nil) && isScriptName(file) && !slices.Contains(r.Files, file) &&
			slices.ContainsFunc(writesConf.FindAllString(s.commandsIn(file), -1), r.usesFileIn) {
			r.Refusal, r.where = nil, say.Textf("%s", "%s", file)
			r.refuse("this script writes configuration that %s may need; run it first, and then name only the Compose file",
				"这个脚本会写入 %s 可能需要的配置；请先运行它，再只指定 Compose 文件", r.Source)
			return r
		}
	}
	scripts := s.scripts
	if len(scripts) == 0 {
		return r
	}
	if !r.IsHelm && (r.Processes != nil || r.Flaws == nil) && !slices.ContainsFunc(r.Processes, func(p *Process) bool { return p.Master != "" || p.Slots != nil }) {
		r.Refusal = cmp.Or(r.Refusal, scripts[0].Refusal) // the script may be what connects the nodes
	}
	r.assume("These scripts and templates change nothing: %s.", "这些脚本和模板不改变部署：%s。", fileList(scripts))
	return r
}

// usesFileIn reports whether a command names a file of the deployment.
func (r *reading) usesFileIn(command string) bool {
	if strings.Contains(command, "> /etc/") { // an installation on the host
		return false
	}
	if r.missing != "" {
		return strings.Contains(command, cmp.Or(filepath.Ext(r.missing), filepath.Base(r.missing))) // its name is often computed
	}
	return slices.ContainsFunc(r.Files, func(file string) bool { return strings.Contains(command, filepath.Base(file)) })
}

func fileList(readings []*reading) string {
	var files []string
	for _, r := range readings {
		files = lists.AppendNew(files, r.Files[0])
	}
	return strings.Join(files, ", ")
}

// reading is one deployment while it is read. Its first refusal stays, so code may go on with zero values after one.
type reading struct {
	*input
	Deployment
	where   say.Text // the file and service that are being read
	missing string   // the file that Refusal or a flaw is about, if the input lacks it
	usage   usage

	isSingle bool // a Compose file with one container, even if it is refused
}

func (in *input) newReading(files ...string) *reading {
	where := say.Textf("%s", "%s", strings.Join(files, ", "))
	return &reading{input: in, Deployment: Deployment{Source: files[0], Files: slices.Clone(files)}, where: where}
}

// refuse records why the deployment can't be read. Callers pass names, never values or a parser's error, which may have passwords.
func (r *reading) refuse(en, zh string, args ...any) {
	if r.Refusal == nil {
		r.Refusal = say.Errorf("%s: %s. To use the running nodes instead, run `%s` and pass that folder",
			"%s：%s。如要改用运行中的节点，请执行 `%s`，再传入该文件夹",
			r.where, say.Textf(en, zh, args...), "redislab collect redis://HOST:PORT --out prod")
	}
}

func (r *reading) unsupported(name string) {
	r.refuse("can't tell what `%s` does to Redis here", "无法判断这里的 `%s` 对 Redis 有何影响", name)
}

func (r *reading) assume(en, zh string, args ...any) {
	r.Assumptions = lists.AppendNew(r.Assumptions, say.Textf(en, zh, args...))
}

// need returns the text of a file that the deployment depends on.
func (r *reading) need(file string) string {
	text, ok := r.read(file)
	if !ok {
		r.refuseMissing(file)
		return ""
	}
	r.Files = append(r.Files, file)
	return text
}

type object = map[string]any

// at returns the value under a dotted path, or the zero value if there is none of that type.
func at[T any](value any, path string) T {
	for key := range strings.SplitSeq(path, ".") {
		o, _ := value.(object)
		value = o[key]
	}
	t, _ := value.(T)
	return t
}

func oneOf(word, words string) bool { return slices.Contains(strings.Fields(words), word) }

func sortedKeys[M ~map[string]V, V any](m M) []string { return slices.Sorted(maps.Keys(m)) }

// number returns -1 for what is not a number.
func number(text string) int {
	n, err := strconv.Atoi(text)
	if err != nil {
		return -1
	}
	return n
}
