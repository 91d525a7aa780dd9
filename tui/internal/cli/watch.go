package cli

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"redislab/docker"
	"redislab/exercises/kit"
	"redislab/lab/collect"
	"redislab/lab/inproc"
	"redislab/lab/say"
	"redislab/tui/internal/ui/jsonout"
	"redislab/tui/internal/ui/widget"
	"redislab/tui/internal/watch"
	"redislab/tui/internal/watch/containers"
)

func watchCommand(root *settings) *cobra.Command {
	var f connectFlags
	var asJSON, asLines, omitsLessons, inDocker bool
	cmd := &cobra.Command{
		Use: "watch [PORT|FIRST-LAST|URL]...", Short: "Draw your own Redis nodes live, while you follow any tutorial",
		Long: "Without arguments, find your own Redis and Valkey processes on this machine as they come and go. It scans no ports, and\n" +
			"dials no other machine. With ports, ranges or URLs, watch those nodes and the ones that their replies name.\n" +
			"With --docker, watch your Docker engine's Redis and Valkey containers, or those of one Compose project.\n\n" +
			"It draws the nodes, says what is wrong and how to cure it, and verifies milestones such as a failover. It only reads.\n" +
			"Without a terminal, it prints one line per change until it is interrupted.\n\n" +
			"Passwords and TLS are as for collect: $" + collect.PasswordVariable + ", $" + collect.SentinelPasswordVariable + " and rediss://.\n" +
			"For your own processes, it also tries the requirepass in their configuration files.",
		Example: "  redislab watch\n  redislab watch 7001-7006\n  redislab watch redis://10.0.0.5:26379\n" +
			"  redislab watch --docker [PROJECT]",
		RunE: root.withLanguage(func(cmd *cobra.Command, args []string, lang kit.Lang) error {
			var projects []string
			if inDocker {
				args, projects = nil, args
			}
			o, err := watchOptions(args, f)
			if err != nil {
				return asUsageError(err)
			}
			if inDocker {
				closeEngine, err := useContainers(cmd.Context(), &o, projects)
				if err != nil {
					return asUsageError(err)
				}
				defer closeEngine()
			}
			o.OmitsLessons = omitsLessons
			if asJSON || asLines || !isTerminal() {
				return printChanges(cmd.Context(), cmd.OutOrStdout(), cmd.ErrOrStderr(), o, asJSON, lang)
			}
			s := *root
			s.watching = &o
			return openTUI(cmd.Context(), s)
		}),
	}
	f.addTo(cmd)
	flags := cmd.Flags()
	flags.Lookup("only").Usage = "ask only the nodes that you name, and dial no other address"
	flags.BoolVar(&inDocker, "docker", false, "watch containers; an argument names a Compose project")
	flags.BoolVar(&asLines, "lines", false, "print one line per change, even in a terminal")
	flags.BoolVar(&asJSON, "json", false, "print each change as a line of JSON")
	flags.BoolVar(&omitsLessons, "no-lessons", false, "leave out milestones, suggestions and lessons, as for production")
	addASCIIFlag(cmd, root)
	flags.StringVar(&root.stateDir, "state-dir", "", "the `DIR` in which the language is remembered")
	return cmd
}

func watchOptions(args []string, f connectFlags) (watch.Options, error) {
	o := watch.Options{Scan: watch.NewScanner().Scan, Checker: new(inproc.Backend)}
	o.LookupHost = net.DefaultResolver.LookupHost
	o.Connect.Login.Password = os.Getenv(collect.PasswordVariable)
	targets, err := watch.ParseTargets(args, o.Connect)
	if err != nil {
		return o, err
	}
	if slices.ContainsFunc(targets, func(t collect.Options) bool { return t.TLS != nil }) {
		o.Connect.TLS = new(tls.Config)
	}
	if err := f.apply(&o.Connect); err != nil {
		return o, err
	}
	o.Targets, err = watch.ParseTargets(args, o.Connect)
	return o, err
}

// useContainers has a Watcher ask the Docker engine for its nodes. It takes at most one project.
func useContainers(ctx context.Context, o *watch.Options, projects []string) (closeEngine func(), _ error) {
	project := strings.Join(projects, " ")
	if strings.ContainsAny(project, " :/@") { // the error repeats no word, since a URL may hold a password
		return nil, say.Errorf("--docker takes the name of one Compose project, and no addresses",
			"--docker 只接受一个 Compose 项目的名称，不接受地址")
	}
	engine, err := docker.FindEngine(ctx)
	if err != nil {
		return nil, err
	}
	o.Containers = containers.NewLister(engine, project).List
	return func() { _ = engine.Close() }, nil // it has only idle connections
}

// printChanges prints until ctx ends, which is the normal end.
func printChanges(ctx context.Context, out, errOut io.Writer, o watch.Options, asJSON bool, lang say.Lang) error {
	forcedExiterFromContext(ctx).exitCode.Store(exitOK)
	w := watch.Start(ctx, o)
	defer w.Close()
	reporter, isFirst := watch.Reporter{Lang: lang}, true
	for s := range w.Snapshots() {
		if isFirst && s.ScanErr != nil {
			return asUsageError(say.Errorf("%w: name the ports, such as redislab watch 6379 7001-7006",
				"%w：请指定端口，例如 redislab watch 6379 7001-7006", s.ScanErr))
		}
		if isFirst {
			fmt.Fprintln(errOut, say.Sprintf(lang, "Watching. Each change is a line; Ctrl-C ends it.", "正在观察，每次变化输出一行。按 Ctrl-C 结束。"))
		}
		isFirst = false
		for _, c := range reporter.Changes(s) {
			if err := printChange(out, c, asJSON, lang); err != nil {
				return err
			}
		}
	}
	return nil
}

func printChange(out io.Writer, c watch.Change, asJSON bool, lang say.Lang) error {
	if asJSON {
		return jsonout.NewEncoder(out).Encode(c)
	}
	text := c.Text
	switch {
	case c.Reason != "":
		text += say.Sprintf(lang, " (%s)", "（%s）", c.Reason.Words())
	case c.Cure != "":
		text += say.Sprintf(lang, " Cure: %s", "对策：%s", c.Cure)
	case c.Next != "":
		text += say.Sprintf(lang, ". Next: %s (lesson %s)", "。下一步：%s（课程 %s）", c.Next, c.Lesson)
	}
	_, err := fmt.Fprintf(out, "%s %-9s %s\n", c.At.Format(time.TimeOnly), c.Type, widget.StripControls(text))
	return err
}
