package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"redislab/lab"
	"redislab/lab/control"
	"redislab/lab/say"
	"redislab/node/resp"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/ports"
)

// secretVariable sets the secret in the control API's URL, for callers that can't read it from the output.
const secretVariable = "REDISLAB_SECRET"

// upFlags are the flags of up, and the command after them.
type upFlags struct {
	settings
	dir               string
	asJSON, asFixture bool
	control           control.Options
	program           []string
}

func upCommand(root *settings) *cobra.Command {
	var f upFlags
	cmd := &cobra.Command{
		Use: "up TOPOLOGY [NAME=VALUE...] [-- COMMAND...]", Short: "Start a topology for your tests, or keep it running until ctrl-c",
		Long: "Start the nodes of a topology, print their addresses, and keep them running until ctrl-c.\n" +
			"With a COMMAND, run that instead, and exit with its status.\n" +
			"Even if it passes, exit with 1 after a lost acked write, a broken rule, or a fault on a link or client\n" +
			"that doesn't exist. If faults keep up from judging the writes, it repairs them first.\n" +
			"With --dir, the subfolder before-repair keeps the data that such a repair may have erased.\n\n" +
			programHelp + "\n\n" + topologyKindsHelp() + topologyFilesHelp,
		ValidArgsFunction: completeTopology,
		Example: "  redislab up sentinel:3,2\n  redislab up sentinel --speed 10 -- pytest\n  redislab up cluster --fixture\n" +
			"  redislab up --ports free single\n  redislab up --backend redis --dir ./data tree:2,1",
		RunE: func(cmd *cobra.Command, args []string) error {
			f.lang, f.ctx = root.lang, cmd.Context()
			args, program, err := cutProgram(cmd, args)
			f.program = program
			if err == nil {
				err = f.validate(cmd, args)
			}
			if err != nil {
				return asUsageError(err)
			}
			all, err := root.curriculum()
			if err != nil {
				return err
			}
			t, err := root.parseTopologyArgs(all, args)
			if err != nil {
				return asUsageError(err)
			}
			at, err := ports.Parse(f.ports)
			if err == nil {
				err = at.CheckRange(len(t.Nodes))
			}
			if err != nil {
				return asUsageError(err)
			}
			return f.run(cmd, at.Apply(t))
		},
	}
	addBackendFlags(cmd, &f.settings, ports.UseHandoutPorts)
	addSpeedFlag(cmd, &f.settings)
	flags := cmd.Flags()
	flags.StringVar(&f.dir, "dir", "", "keep the nodes' data in this folder (default: a temporary folder, removed at exit)")
	flags.BoolVar(&f.asJSON, "json", false, "print the addresses as JSON, without starting the control API")
	flags.BoolVar(&f.asFixture, "fixture", false, "print one line of JSON when the lab is ready, and end with the parent process")
	flags.BoolVar(&f.control.Strict, "strict", false,
		"also fail, and let check fail, if a fault met nothing")
	flags.StringVar(&f.control.Listen, "listen", "",
		"`HOST:PORT` of the control API (default: a free port on loopback).\n"+
			"With :7400, other machines reach the API there, and the nodes from port 7401")
	flags.StringSliceVar(&f.control.Hosts, "host", nil, "`NAME` by which clients reach this machine, for redirects and certificates")
	return cmd
}

// validate rejects flags that exclude each other. It also chooses free ports for tests, which may run side by side.
func (f *upFlags) validate(cmd *cobra.Command, topology []string) error {
	forTests := f.asFixture || f.program != nil || f.control.Listen != ""
	switch {
	case len(topology) == 0:
		return fmt.Errorf("up takes a topology: %s", headless.TopologyHelp)
	case f.asJSON && forTests:
		return errors.New("--json has no control API: use --fixture instead, or leave it out to run a command")
	case f.asJSON && f.control.Strict:
		return errors.New("--json has no control API, so --strict has nothing to check: use --fixture instead")
	case f.asFixture && f.program != nil:
		return errors.New("a command finds the addresses in its environment: leave out --fixture")
	case forTests && !cmd.Flags().Changed("ports"):
		f.ports = ports.UseFreePorts
	}
	return nil
}

// run starts the lab, and closes it when the program has ended or, without one, after a signal.
func (f *upFlags) run(cmd *cobra.Command, t lab.Topology) (err error) {
	lang, err := f.language()
	if err != nil {
		return err
	}
	chosen, err := findBackend(f.settings, true)
	if err != nil {
		return err
	}
	if f.dir != "" || f.inContainers() {
		defer delayExit(f.ctx)()
	}
	if f.asFixture {
		go shutDownWithParent(f.ctx, os.Getppid())
	}
	stop := f.showBackendProgress(cmd.ErrOrStderr())
	b, err := chosen.open(f.settings)
	if stop(); err != nil {
		return headless.StartError(f.ctx, err)
	}
	f.warnAboutServer(cmd.ErrOrStderr(), b.Capabilities())
	l, err := headless.StartTopology(f.ctx, cmd.ErrOrStderr(), t, b, lang, lab.Dir(f.dir), lab.CertifiedAs(f.control.Hosts...))
	if err != nil {
		return err
	}
	f.applySpeed(cmd.ErrOrStderr(), l)
	f.control.Lang, f.control.Secret = lang, os.Getenv(secretVariable)
	err = f.serve(cmd, l)
	closeErr := l.Close()
	if closeErr != nil && err == nil {
		return closeErr
	}
	if closeErr != nil { // the command's own status stays
		printLine(cmd.ErrOrStderr(), "redislab: "+resp.EscapeControls(say.In(lang, closeErr)))
	}
	if err == nil && !f.asJSON && !f.asFixture && f.program == nil {
		fmt.Fprintln(cmd.OutOrStdout(), i18n.UpNodesStopped.In(lang))
	}
	return err
}

func (f *upFlags) serve(cmd *cobra.Command, l *lab.Lab) error {
	out := cmd.OutOrStdout()
	if f.asJSON {
		return waitForSignal(f.ctx, func() error { return headless.PrintNodesJSON(out, l) })
	}
	s, err := control.Serve(l, f.controlOptions(cmd.ErrOrStderr()))
	if err != nil {
		return err
	}
	defer s.Close()
	switch {
	case f.program != nil:
		status, err := runInForeground(f.ctx, f.ctx, s, control.Program{Args: f.program, Stdin: cmd.InOrStdin(), Stdout: out, Stderr: cmd.ErrOrStderr()})
		if err != nil {
			return err
		}
		status = f.checkProgram(cmd.ErrOrStderr(), s, status)
		if status != exitOK {
			return exitStatus(status)
		}
		return nil
	case f.asFixture:
		return waitForSignal(f.ctx, func() error { return json.NewEncoder(out).Encode(s.Info()) })
	}
	printContainers(f.ctx, cmd.ErrOrStderr(), l.Backend(), f.control.Lang) // scripts search stdout for nodes' names
	events, unsubscribe := l.Parts().Fleet.Subscribe()
	defer unsubscribe()
	return waitForSignal(f.ctx, func() error {
		err := headless.PrintNodes(out, l, s, f.control.Lang)
		if err == nil && isTerminalFile(cmd.ErrOrStderr()) {
			printLabChanges(f.ctx, cmd.ErrOrStderr(), l, events, f.control.Lang)
		}
		return err
	})
}

// waitForSignal calls announce and waits until ctx ends. From then on, a signal is the normal end of the program.
func waitForSignal(ctx context.Context, announce func() error) error {
	forcedExiterFromContext(ctx).exitCode.Store(exitOK)
	if err := announce(); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}
