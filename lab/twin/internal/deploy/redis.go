package deploy

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/say"
	"redislab/lab/view"
	"redislab/node/client/clusteradmin"
	"redislab/node/redis/confline"
	"redislab/node/redis/version"
)

// image is a container image that is known to run Redis or Valkey.
type image struct {
	ref, tag  string
	product   string // redis or valkey; "" for any other image
	variant   string // "", sentinel, cluster or stack
	isBitnami bool
	labName   string // labNode or labRedis for the lab's own images, or else ""
}

var (
	officialImage = regexp.MustCompile(`^(?:[^/]*[.:][^/]*/)*(?:(?:.*/)?(?:library|valkey|redis|arm64v8|amd64)/)?` +
		`(redis|valkey)(?:-(stack)(?:-server)?)?(?::([^/]+))?$`)
	bitnamiImage  = regexp.MustCompile(`(?:^|/)bitnami(?:legacy|secure)?/(redis|valkey)(?:-(sentinel|cluster))?(?::([^/]+))?$`)
	dockerHub     = regexp.MustCompile(`^((index\.|registry-1\.)?docker\.io/)?bitnami/`)
	tagRelease    = regexp.MustCompile(`^(\d*)(\.\d+)?`)
	directiveName = regexp.MustCompile(`^[a-z][\w.-]*$`)
)

func (im image) isAlpine() bool {
	return strings.Contains(im.ref, "alpine") || strings.Contains(im.ref, "busybox")
}

// volumes returns the folders that the image declares as a VOLUME. Valkey's images have had none since August 2025.
func (im image) volumes() []string {
	if im.product == "redis" && !im.isBitnami && im.variant == "" {
		return []string{"/data"}
	}
	return nil
}

// isWithdrawn reports whether the image is among those that Bitnami took off Docker Hub in 2025. Only some kept the tag latest.
func (im image) isWithdrawn() bool {
	return im.isBitnami && dockerHub.MatchString(im.ref) && (cmp.Or(im.tag, "latest") != "latest" || im.variant == "cluster")
}

func whyWithdrawn(fix say.Text) say.Text {
	return say.Textf("In 2025 Bitnami removed its versioned tags and many whole images from docker.io/bitnami. "+
		"A fresh start or a move to another host probably can't pull this one. %s. Those images get no updates, so plan to replace them.",
		"Bitnami 在 2025 年从 docker.io/bitnami 移除了带版本号的标签和许多镜像。全新启动或迁移到其他主机时，很可能拉取不到这个镜像。%s。这些镜像不再更新，请计划替换。", fix)
}

func parseImage(ref string) image {
	ref, _, _ = strings.Cut(ref, "@")
	for _, pattern := range []*regexp.Regexp{officialImage, bitnamiImage} {
		if m := pattern.FindStringSubmatch(ref); m != nil {
			return image{ref: ref, tag: m[3], product: m[1], variant: m[2], isBitnami: pattern == bitnamiImage}
		}
	}
	if m := labImage.FindStringSubmatch(ref); m != nil {
		return image{ref: ref, product: "redis", labName: m[1]}
	}
	return image{ref: ref}
}

// versionOf returns the release in an image's tag, or else the newest one that the tag may stand for.
func (r *reading) versionOf(im image) string {
	m := tagRelease.FindStringSubmatch(im.tag)
	title := map[string]string{"redis": "Redis ", "valkey": "Valkey "}[im.product] + m[0]
	if m[2] != "" {
		return title
	}
	newest := version.All
	for _, v := range append(version.Spoken(), version.Redis62, version.Valkey72) {
		if strings.HasPrefix(v.Title(), title) && (im.variant != "stack" || v <= version.Redis74) { // Redis Stack ended with 7.4
			newest = max(newest, v)
		}
	}
	title += cmp.Or(map[string]string{"2": ".8", "3": ".2"}[m[1]], ".0")
	if newest != version.All {
		title = newest.Title()
	}
	r.assume("The image %s names no exact release and is taken as %s.", "镜像 %s 没有指明具体版本，按 %s 处理。", im.ref, title)
	return title
}

// isBefore reports whether p runs a release of Redis before the given one.
func (p *Process) isBefore(release version.Version) bool {
	rest, isRedis := strings.CutPrefix(p.Version, "Redis ")
	major, minor, _ := strings.Cut(rest, ".")
	return isRedis && number(major)*100+number(minor) < int(release)
}

// set adds a directive, whose name may be two words.
func (p *Process) set(name string, args ...string) {
	p.Directives = append(p.Directives, append(strings.Fields(name), args...))
}

// get returns the arguments, joined by spaces, of the last directive with one of the names, which are separated by |.
func (p *Process) get(names string) string {
	for _, words := range slices.Backward(p.Directives) {
		for name := range strings.SplitSeq(names, "|") {
			if args, ok := strings.CutPrefix(strings.ToLower(strings.Join(words, " ")), name+" "); ok {
				return args
			}
		}
	}
	return ""
}

func (p *Process) port() string {
	switch {
	case p.get("port") == "0" || p.get("tls-replication|tls-cluster") == "yes":
		return p.get("tls-port")
	case p.IsSentinel:
		return cmp.Or(p.get("port"), "26379")
	}
	return cmp.Or(p.get("port"), "6379")
}

func hasPassword(words []string) bool {
	return oneOf(words[0], "requirepass masterauth primaryauth user") || oneOf(words[1], "auth-pass sentinel-pass")
}

// isRedisConf reports whether a text has a directive that only Redis has.
func isRedisConf(text string) bool {
	return slices.ContainsFunc(slices.Collect(confline.All(text)), func(line confline.Line) bool {
		return line.Name() == "sentinel monitor" ||
			oneOf(line.Name(), "replicaof slaveof cluster-enabled appendonly requirepass masterauth")
	})
}

// parseConf returns the directives in the text of a configuration file.
func (r *reading) parseConf(name, text string) (directives [][]string) {
	for line := range confline.All(text) {
		if !r.spend(len(line.Text)) {
			return nil
		}
		if strings.HasPrefix(line.Text, byteOrderMark) {
			r.refuse("%s begins with a byte order mark (BOM), which Redis refuses; save it as plain UTF-8",
				"%s 以字节顺序标记（BOM）开头，Redis 会拒绝它；请另存为不带 BOM 的 UTF-8", name)
			return nil
		}
		words := line.Fields()
		isDirective := line.Quotes == confline.Balanced && len(words) > 1 && directiveName.MatchString(words[0])
		if !isDirective || strings.Contains(line.Text, "{{") || slices.Contains(words, "#") ||
			!hasPassword(words) && templateMark.MatchString(line.Text) {
			r.refuse("line %d of %s is an unrendered template, or not a valid directive",
				"%[2]s 第 %[1]d 行是未渲染的模板，或不是有效的配置项", line.Num, name)
			return nil
		}
		directives = append(directives, words)
	}
	return directives
}

// parseFlags returns the directives in the arguments of redis-server that follow its configuration file.
func (r *reading) parseFlags(args []string) (directives [][]string) {
	for _, arg := range args {
		line := confline.Parse(strings.TrimPrefix(arg, "--"))
		isDirective := line.Quotes == confline.Balanced && len(line.Words) > 0 && directiveName.MatchString(line.Words[0])
		last := len(directives) - 1
		switch {
		case strings.HasPrefix(arg, "--") && isDirective:
			directives = append(directives, line.Fields())
		case last < 0 || strings.HasPrefix(arg, "--"):
			r.refuse("the server has an argument that is not of the form --NAME VALUE", "服务器有一个参数不是 --NAME VALUE 的形式")
		default:
			directives[last] = append(directives[last], arg)
		}
	}
	for i, words := range directives {
		directives[i] = confline.Line{Words: words}.Fields()
		if len(words) == 1 && words[0] == "save" {
			directives[i] = append(words, "")
		} else if len(words) == 1 && words[0] != "sentinel" || len(words) > 2 && !oneOf(words[0], manyArguments) {
			r.refuse("--%s has the wrong number of values, so the server can't start", "--%s 的值个数不对，服务器无法启动", words[0])
		}
	}
	return slices.DeleteFunc(directives, func(words []string) bool { return len(words) == 1 })
}

const manyArguments = `save replicaof slaveof bind client-output-buffer-limit sentinel user rename-command loadmodule oom-score-adj-values
	shutdown-on-sigterm shutdown-on-sigint latency-tracking-info-percentiles`

// formCluster assigns slots and replicas as redis-cli --cluster create does for nodes with an IP each.
func (r *reading) formCluster(nodes []*Process, replicas int) {
	if replicas < 0 || len(nodes)/(replicas+1) < 3 {
		r.refuse("the cluster can't be created with fewer than three masters", "主节点少于三个，无法创建集群")
		return
	}
	masters := len(nodes) / (replicas + 1)
	for i, p := range nodes[:masters] {
		p.Slots = []view.Slots{clusteradmin.SlotsOfMaster(i, masters)}
	}
	rest := nodes[masters:]
	for i := range rest {
		master := i % masters
		if i < masters*replicas {
			master = i / replicas
		}
		rest[(i+1)%len(rest)].Master = nodes[master].Name
	}
}

// program returns the name of a program, with Valkey's under the names of Redis.
func program(word string) string { return strings.Replace(path.Base(word), "valkey-", "redis-", 1) }
