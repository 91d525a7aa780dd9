package cli

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"redislab/exercises/kit"
	"redislab/lab/say"
	"redislab/node/redis/version"
	"redislab/tui/internal/saved/programs"
	"redislab/tui/internal/ui/container"
)

func programsCommand(root *settings) *cobra.Command {
	var speaks string
	cmd := &cobra.Command{
		Use: "programs DIR", Short: "Put redis-server, redis-cli and the others in a folder, without installing Redis",
		Long: "Put the lab's programs in DIR as redis-server, redis-cli, redis-sentinel, redis-check-aof and redis-check-rdb,\n" +
			"and print the line that adds DIR to PATH. A Valkey version also gets the valkey-* names.\n\n" +
			"Each file is a whole program: you can copy it anywhere, and it keeps its version.\n" +
			"The directive speaks and $" + version.Variable + " still override that version.\n\n" +
			"Run the command again to change the version. It replaces only files that it wrote.\n" +
			"--backend redis skips these programs and looks further on PATH.",
		Example: "  redislab programs ~/redis\n  redislab programs ~/redis-7.0 --speaks 7.0",
		RunE: root.withLanguage(func(cmd *cobra.Command, args []string, lang kit.Lang) error {
			dir, err := programsDir(args)
			if err != nil {
				return asUsageError(err)
			}
			v, err := version.Parse(cmp.Or(speaks, os.Getenv(version.Variable), version.All.String()))
			if err != nil {
				return asUsageError(err)
			}
			node, err := findNodeProgram()
			if err != nil {
				return say.Errorf("programs needs %s beside this program or on PATH: build it with make build, or run this in the folder "+
					"where you ran go install:\n  %s",
					"programs 需要本程序旁边或 PATH 中有 %s：请用 make build 构建，或在当初执行 go install 的目录中运行：\n  %s",
					nodeProgramName, installNodeCommand)
			}
			if err := programs.Write(cmd.Context(), dir, node, v); err != nil {
				return err
			}
			printPrograms(cmd.OutOrStdout(), dir, v, lang)
			return nil
		}),
	}
	var names []string
	for _, v := range version.Spoken() {
		names = append(names, v.String())
	}
	cmd.Flags().StringVar(&speaks, "speaks", "", "act as this `VERSION`: "+strings.Join(names, ", ")+"\n(default: $"+version.Variable+", or all)")
	return cmd
}

// programsDir returns the absolute path of the folder in the arguments.
func programsDir(args []string) (string, error) {
	if len(args) != 1 || args[0] == "" {
		return "", say.Errorf("name one folder, as in: redislab programs ~/redis", "请指定一个目录，例如：redislab programs ~/redis")
	}
	dir := args[0]
	if dir == "~" || strings.HasPrefix(filepath.ToSlash(dir), "~/") { // the shells of Windows don't expand it
		home, err := os.UserHomeDir()
		if err != nil {
			return "", err
		}
		dir = home + dir[1:]
	}
	dir, err := filepath.Abs(dir)
	if strings.ContainsRune(dir, os.PathListSeparator) {
		return "", say.Errorf("%s can't be on PATH, because it contains %q: name another folder",
			"%s 含有 %q，不能加入 PATH：请换一个目录", dir, os.PathListSeparator)
	}
	return dir, err
}

func printPrograms(w io.Writer, dir string, v version.Version, lang kit.Lang) {
	line := func(en, zh string, args ...any) { fmt.Fprintln(w, say.Sprintf(lang, en, zh, args...)) }
	line("Redis Lab's programs are in %s, and report %s %s:", "Redis Lab 的程序已放入 %s，它们报告的版本是 %s %s：", dir, v.Product(), v.Release())
	names := programs.Names(v)
	for row := range slices.Chunk(names, len(programs.Names(version.All))) {
		fmt.Fprintln(w, "  "+strings.Join(row, " "))
	}
	line("The folder also has a redis.conf and a sentinel.conf to copy.", "该目录里还有可供复制的 redis.conf 和 sentinel.conf。")
	line("To use them in this terminal, run:", "要在当前终端中使用它们，请运行：")
	for _, command := range pathCommands(runtime.GOOS, os.Getenv("SHELL"), dir) {
		fmt.Fprintln(w, "  "+command)
	}
	watch := "redislab watch"
	if name := container.Name(); name != "" {
		watch = container.ExecCommandLine(name, "/"+watch) // the image doesn't have it on PATH
	}
	line("Run `%s` in a second terminal: it draws whatever you start.", "在另一个终端中运行 `%s`：你启动什么，它就画出什么。", watch)
}

// pathCommands returns the command that puts dir first on PATH. Windows doesn't say which shell is in use, so it gets one for each.
func pathCommands(system, shell, dir string) []string {
	if system == "windows" {
		return []string{
			fmt.Sprintf(`PowerShell:  $env:Path = '%s;' + $env:Path`, strings.NewReplacer("'", "''", "‘", "‘‘", "’", "’’").Replace(dir)),
			fmt.Sprintf(`cmd:         set "PATH=%s;%%PATH%%"`, dir),
		}
	}
	switch filepath.Base(shell) {
	case "fish":
		return []string{"set -gx PATH '" + strings.NewReplacer(`\`, `\\`, "'", `\'`).Replace(dir) + "' $PATH"}
	case "csh", "tcsh":
		return []string{"setenv PATH " + strings.ReplaceAll(say.ShellWords(dir), "!", `\!`) + `:"$PATH"`}
	}
	return []string{"export PATH=" + say.ShellWords(dir) + `:"$PATH"`}
}
