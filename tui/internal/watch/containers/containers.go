// Package containers asks a Docker engine for the user's Redis and Valkey containers, for redislab watch --docker.
// It only lists and inspects containers, and reads their logs.
package containers

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/charmbracelet/x/ansi"
	"github.com/containerd/errdefs"
	"github.com/moby/moby/api/types/container"
	"github.com/moby/moby/client"

	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
)

// The labels that Compose gives its containers.
const (
	projectLabel = "com.docker.compose.project"
	serviceLabel = "com.docker.compose.service"
	numberLabel  = "com.docker.compose.container-number"
	oneOffLabel  = "com.docker.compose.oneoff"
)

// listTimeout bounds one call of List, so that a hanging engine is asked again.
const listTimeout = 20 * time.Second

// Lister lists the containers that run a server or a sentinel. Only one goroutine may use it.
type Lister struct {
	engine  *client.Client
	project string
	known   map[string]*entry // by the container's ID
	owners  map[string]string // the container's name behind each name that a node has been given
}

// entry is what a Lister remembers about a container.
type entry struct {
	summary  container.Summary
	details  container.InspectResponse // as of its last change of state
	log      logTail
	isListed bool

	// These are the last ones, since the engine forgets those of a stopped container.
	ports     serverPorts
	addresses map[string]addresses // by port
}

// NewLister returns a Lister of one Compose project, or of all containers if project is "".
func NewLister(engine *client.Client, project string) *Lister {
	return &Lister{engine: engine, project: strings.ToLower(project), known: map[string]*entry{},
		owners: map[string]string{}}
}

// List returns the containers that run. It includes a stopped one if it has been listed before, or if its project is
// named or still runs a server. After an error about one container, it still returns the others.
func (l *Lister) List(ctx context.Context) ([]watch.Container, error) {
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	options := client.ContainerListOptions{All: true}
	if l.project != "" {
		options.Filters = make(client.Filters).Add("label", projectLabel+"="+l.project)
	}
	all, err := l.engine.ContainerList(ctx, options)
	if err != nil {
		return nil, plainError(err)
	}
	maps.DeleteFunc(l.known, func(id string, _ *entry) bool {
		return !slices.ContainsFunc(all.Items, func(s container.Summary) bool { return s.ID == id })
	})
	slices.SortFunc(all.Items, func(x, y container.Summary) int {
		return cmp.Or(cmp.Compare(x.Created, y.Created), slices.Compare(x.Names, y.Names))
	})
	var found []watch.Container
	isActive := map[string]bool{l.project: l.project != ""}
	for _, isStopped := range []bool{false, true} {
		for _, s := range all.Items {
			project, wasListed := s.Labels[projectLabel], l.known[s.ID] != nil && l.known[s.ID].isListed
			if hasStopped(s) != isStopped || isStopped && !wasListed && !isActive[project] || !mayServe(s) {
				continue
			}
			err = cmp.Or(err, l.update(ctx, s))
			e := l.known[s.ID]
			if e == nil {
				continue
			}
			servers := l.describe(e, all.Items)
			if len(servers) > 0 {
				e.isListed, isActive[project] = true, project != ""
				found = append(found, servers...)
			}
		}
	}
	return found, plainError(err)
}

// plain removes what could control a terminal. An image can bring its own labels.
func plain(text string) string { return strings.TrimSpace(widget.StripControls(ansi.Strip(text))) }

func plainError(err error) error {
	if err == nil {
		return nil
	}
	return errors.New(plain(err.Error()))
}

func hasStopped(s container.Summary) bool {
	return s.State != container.StateRunning && s.State != container.StatePaused
}

// update reads what is new about a container, which may have just been removed.
func (l *Lister) update(ctx context.Context, s container.Summary) error {
	e := cmp.Or(l.known[s.ID], &entry{addresses: map[string]addresses{}})
	hasChanged := e.summary.State != s.State
	if hasChanged {
		reply, err := l.engine.ContainerInspect(ctx, s.ID, client.ContainerInspectOptions{})
		if errdefs.IsNotFound(err) {
			return nil
		}
		if err != nil || reply.Container.Config == nil || reply.Container.State == nil {
			return err
		}
		e.details = reply.Container
	}
	l.known[s.ID], e.summary = e, s
	if hasChanged || s.State == container.StateRunning {
		return e.log.update(ctx, l.engine, e.details)
	}
	return nil
}

// describe returns a node for each port of a container that may have a server.
func (l *Lister) describe(e *entry, all []container.Summary) (servers []watch.Container) {
	if !hasStopped(e.summary) || !e.isListed {
		e.locate(all, l.engine.DaemonHost())
	}
	name := plain(strings.TrimPrefix(e.details.Name, "/"))
	for _, port := range e.ports.all {
		a, log := e.addresses[port], e.log.of(port, e.ports)
		isGuess := port != e.ports.certain
		if isGuess && a.endpoint == "" {
			continue
		}
		servers = append(servers, watch.Container{
			Addr: l.nameOf(name, e.summary.Labels) + ":" + port, Name: name, Password: e.password(),
			Endpoint: a.endpoint, Aliases: a.aliases, HostPort: a.hostPort,
			IsPaused: e.summary.State == container.StatePaused, HasStopped: hasStopped(e.summary), IsGuess: isGuess,
			Log: log.lines, LogCount: log.count, LogZone: e.log.zone,
		})
	}
	return servers
}

// nameOf returns a container's service, or its own name if another container has had that one first.
func (l *Lister) nameOf(name string, labels map[string]string) string {
	service := cmp.Or(plain(labels[serviceLabel]), name)
	number := plain(labels[numberLabel])
	if number != "" && number != "1" {
		service += "-" + number
	}
	if l.owners[service] = cmp.Or(l.owners[service], name); l.owners[service] != name {
		return name
	}
	return service
}

var passwordArgumentPattern = regexp.MustCompile(`--requirepass\s+(?:"([^"$]+)"|'([^']+)'|([^\s"'$;]+))`)

// password returns the one in the container's command or environment, or "".
func (e *entry) password() string {
	args := e.details.Args
	if i := slices.Index(args, "--requirepass"); i >= 0 && i+1 < len(args) {
		return args[i+1]
	}
	script := strings.Join(slices.Concat(args, e.details.Config.Env), " ") // redis-stack has its flags in REDIS_ARGS
	m := passwordArgumentPattern.FindStringSubmatch(script)
	if m != nil {
		return m[1] + m[2] + m[3]
	}
	for _, name := range []string{"REDIS_SENTINEL_PASSWORD", "VALKEY_SENTINEL_PASSWORD", "REDIS_PASSWORD",
		"VALKEY_PASSWORD"} {
		for _, variable := range e.details.Config.Env {
			if value, ok := strings.CutPrefix(variable, name+"="); ok {
				return value
			}
		}
	}
	return ""
}
