package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"redislab/exercises"
	"redislab/exercises/kit"
	"redislab/exercises/play"
	"redislab/lab"
	"redislab/lab/base/textfile"
	"redislab/lab/explore"
	"redislab/lab/say"
	"redislab/lab/twin"
	"redislab/tui/internal/lesson/headless"
	"redislab/tui/internal/ui/i18n"
	"redislab/tui/internal/ui/ports"
)

// topologyFilesHelp continues topologyKindsHelp for the commands that also take files and lessons.
const topologyFilesHelp = `
  FILE                            a line per node: node b replica-of=a zone=west host=h2 replica-priority=10
  FOLDER                          the twin of your own deployment, from its files: see redislab whatif
  LESSON                          the topology of that lesson

NAME=VALUE sets a Redis directive. requirepass=SECRET protects the data nodes, tls=yes encrypts every connection,
and speaks=7.2 limits the nodes to that Redis version. node-3.NAME=VALUE is for one node.
The deployment: zones=3, hosts=3, ips=own|changing, names=yes, dataset=20gb, bandwidth=10mb, orchestrator=yes, endpoint=master.`

func playCommand(s *settings) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "play [TOPOLOGY [NAME=VALUE...] | FILE] [-- COMMAND...]",
		Short: "Open a playground: break a topology, and watch a client",
		Long: "Open a playground: a running topology, and a program that keeps writing to it.\nBreak things, and see how the program is affected.\n\n" +
			"Press /w to save what you did to a file; redislab play FILE replays it. " +
			"The default topology is sentinel.\n\n" +
			"With a COMMAND, your own program runs in the playground instead, and its output goes to a file.\n" +
			programHelp + "\n\n" + topologyKindsHelp() + topologyFilesHelp,
		ValidArgsFunction: completeTopology,
		Example: "  redislab play\n  redislab play cluster:4,2\n  redislab play sentinel down-after-milliseconds=1500\n  redislab play --backend redis playground-1.txt\n" +
			"  redislab play cluster -- node worker.js",
		RunE: func(cmd *cobra.Command, args []string) error {
			words, program, err := cutProgram(cmd, args)
			if err != nil && len(program) > 0 {
				return asUsageError(err)
			}
			script, err := s.playgroundOf(words)
			if err != nil {
				return asUsageError(err)
			}
			if len(program) > 0 {
				return s.playWithProgram(cmd.Context(), cmd.OutOrStdout(), script, program)
			}
			return s.openPlayground(cmd.Context(), script)
		},
	}
	addOpenFlags(cmd, s)
	return cmd
}

func (s settings) openPlayground(ctx context.Context, script play.Script) error {
	ex := script.Exercise()
	s.playground, s.openLessonID = &ex, ex.ID
	return openTUI(ctx, s)
}

// playWithProgram opens a playground in which the user's program runs. Afterwards it says on out where the program's output is.
func (s settings) playWithProgram(ctx context.Context, out io.Writer, script play.Script, program []string) error {
	lang, err := s.language()
	if err != nil {
		return err
	}
	if script, err = script.WithProgram(play.Program{Args: program}); err != nil {
		return asUsageError(err)
	}
	log, err := os.CreateTemp("", "redislab-output-*.log")
	if err != nil {
		return say.Errorf("creating a file for the output of %s: %w; set TMPDIR to a folder that you can write to", "为 %s 的输出创建文件：%w；请把 TMPDIR 设为可写的目录", program[0], err)
	}
	script.Program.Output = log
	if _, isSet := os.LookupEnv("PYTHONUNBUFFERED"); !isSet { // otherwise Python holds its output back, since that goes to a pipe
		_ = os.Setenv("PYTHONUNBUFFERED", "1") // fails only for an invalid name
	}
	err = s.openPlayground(ctx, script)
	size, _ := log.Seek(0, io.SeekCurrent)
	if err = errors.Join(err, log.Close()); size == 0 { // the program never started
		return errors.Join(err, os.Remove(log.Name()))
	}
	fmt.Fprintln(out, say.Sprintf(lang, "The output of %s is in %s", "%s 的输出保存在 %s", program[0], log.Name()))
	return err
}

func demoCommand(s *settings) *cobra.Command {
	cmd := &cobra.Command{
		Use: "demo", Short: "Watch a failover and lost writes, in two minutes", Args: noArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			s.openLessonID = play.Demo().ID
			return openTUI(cmd.Context(), *s)
		},
	}
	addOpenFlags(cmd, s)
	return cmd
}

func tourCommand(s *settings) *cobra.Command {
	cmd := &cobra.Command{
		Use: "tour", Short: "Take the tour of a cluster: hash tags, election, reshard", Args: noArgs,
		Long: "Tour a six-node cluster. Follow a key to its slot, use hash tags, kill a master and watch the election, bring the master back,\n" +
			"and reshard under load.\n\nYou predict, and then send each command with enter, or type it yourself.",
		RunE: func(cmd *cobra.Command, _ []string) error {
			s.openLessonID, s.openCourseID = exercises.TourID, exercises.TourID
			return openTUI(cmd.Context(), *s)
		},
	}
	addOpenFlags(cmd, s)
	return cmd
}

// addOpenFlags adds the flags of commands that open the terminal program.
func addOpenFlags(cmd *cobra.Command, s *settings) {
	cmd.Flags().StringVar(&s.stateDir, "state-dir", "", "folder for your progress (default: $XDG_STATE_HOME/redislab or ~/.local/state/redislab)")
	addASCIIFlag(cmd, s)
	addBackendFlags(cmd, s, ports.UseLessonPorts)
}

func addASCIIFlag(cmd *cobra.Command, s *settings) {
	cmd.Flags().BoolVar(&s.asciiOnly, "ascii", !i18n.LocaleHasUTF8(os.Getenv), "draw with ASCII characters only; try this if frames look broken, as in PuTTY")
}

// playgroundOf returns the playground for the arguments of "play": a topology with its settings, or a scenario's
// file.
func (s *settings) playgroundOf(words []string) (play.Script, error) {
	switch len(words) {
	case 0:
		words = []string{"sentinel"}
		fallthrough
	case 1:
		if script, isFile, err := scriptFromFile(words[0]); isFile && !isDeployment(words[0]) {
			return script, err
		}
	}
	if text := strings.Join(words, " "); !strings.Contains(text, "down-after-milliseconds") && !strings.Contains(text, "cluster-node-timeout") {
		words = append([]string{play.WithShortTimeout(words[0])}, words[1:]...)
	}
	all, err := s.curriculum()
	if err != nil {
		return play.Script{}, err
	}
	t, err := s.parseTopologyArgs(all, words)
	return play.Script{Topology: t}, err
}

// parseTopologyArgs returns the topology that arguments describe: see topologyText. A lesson's ID stands for its topology.
func (s settings) parseTopologyArgs(all []kit.Chapter, args []string) (lab.Topology, error) {
	text, err := s.topologyText(args)
	if err != nil {
		if t, notLesson := headless.ParseTopology(all, strings.Join(args, " ")); notLesson == nil { // a folder may have a lesson's name
			return t, nil
		}
		return lab.Topology{}, err
	}
	return headless.ParseTopology(all, text)
}

// topologyText returns the text of the topology that arguments describe: a name, a file or a deployment's folder, and then settings.
func (s settings) topologyText(args []string) (string, error) {
	if len(args) == 0 || namesTopology(args[0]) {
		return strings.Join(args, " "), nil
	}
	if isDeployment(args[0]) {
		t, err := twin.Load(twin.Options{}, args[0])
		if err == nil {
			_, err = t.Topology() // fails if its master can't start
		}
		if err != nil {
			return strings.Join(args, " "), fmt.Errorf("%s: %w", args[0], err)
		}
		if !t.IsWhole() {
			lang, _ := s.language() // the command reports a wrong --lang
			fmt.Fprintln(os.Stderr, say.Sprintf(lang, "redislab: warning: this lab may lack flaws of %s: see redislab whatif",
				"redislab：警告：这个实验环境可能没有带上 %s 的缺陷，请查看 redislab whatif", args[0]))
		}
		return withSettings(t.String(), args[1:]), nil
	}
	script, isFile, err := scriptFromFile(args[0])
	if !isFile {
		return strings.Join(args, " "), nil
	}
	return withSettings(script.Scenario.Name, args[1:]), err
}

// isDeployment reports whether a path is for a twin. A scenario or a topology may have any name.
func isDeployment(path string) bool {
	if ext := strings.ToLower(filepath.Ext(path)); ext != ".yml" && ext != ".yaml" {
		return isFolder(path)
	}
	_, isFile, err := scriptFromFile(path)
	return !isFile || err != nil
}

// withSettings adds settings to the first line of a topology's text.
func withSettings(text string, settings []string) string {
	lines := strings.Split(text, "\n")
	lines[0] = strings.Join(append(lines[:1:1], settings...), " ")
	return strings.Join(lines, "\n")
}

// scriptFromFile returns the playground that begins with the scenario in a file. isFile is false if there is no such
// file.
func scriptFromFile(name string) (script play.Script, isFile bool, err error) {
	text, err := textfile.ReadBytes(name, textfile.MaxLogSize)
	if errors.Is(err, fs.ErrNotExist) {
		return script, false, nil
	}
	if err != nil {
		return script, true, err
	}
	s, err := lab.ParseScenario(string(text))
	if err != nil && strings.HasSuffix(name, ".conf") {
		err = say.Errorf("%w; for a twin of your own deployment, name the folder with its files", "%w；要启动你自己部署的孪生环境，请指定存放这些文件的文件夹", err)
	}
	if err != nil {
		return script, true, fmt.Errorf("%s: %w", name, err)
	}
	t, err := s.Topology()
	if err != nil {
		return script, true, fmt.Errorf("%s: %w", name, err)
	}
	return play.Script{File: name, Topology: t, Scenario: s, Slow: explore.IsFound(string(text))}, true, nil
}

// lessonsOf returns what run and grade should run: lessons by name and scenarios by file.
func (s *settings) lessonsOf(words []string) ([]kit.Exercise, []play.Script, error) {
	var scenarios []play.Script
	var names []string
	for _, w := range words {
		switch script, isFile, err := scriptFromFile(w); {
		case err != nil && isFile && !isFolder(w):
			return nil, nil, asUsageError(err)
		case isFile && err == nil:
			scenarios = append(scenarios, script)
		default:
			names = append(names, w)
		}
	}
	all, err := s.curriculum()
	if err != nil {
		return nil, nil, err
	}
	found, err := headless.MatchLessons(exercises.SummarizeChapters(all...), names)
	return exercises.Pick(exercises.LessonsOf(all...), found), scenarios, asUsageError(err)
}

// isFolder reports whether a folder of this name exists. In the source folder of a chapter, a chapter's name can
// also be a folder's.
func isFolder(name string) bool {
	info, err := os.Stat(name)
	return err == nil && info.IsDir()
}
