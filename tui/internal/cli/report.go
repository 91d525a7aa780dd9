package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"redislab/exercises"
	"redislab/exercises/play"
	"redislab/lab/base/output"
	"redislab/lab/say"
	"redislab/tui/internal/class/report"
	"redislab/tui/internal/saved/checksums"
	"redislab/tui/internal/saved/state"
	"redislab/tui/internal/ui/widget"
)

func reportCommand(root *settings) *cobra.Command {
	var format, out, table string
	cmd := &cobra.Command{
		Use: "report [DIR...]", Short: "Report on learners' progress and their most common mistakes",
		Long: "Report on learners' predictions, failed tries, hints and time, and on the most common mistakes.\n\n" +
			"DIR is a state folder, a folder with one state folder per student, or the state folder of redislab serve.\n" +
			"The default is your own state folder, which has the class's results after redislab serve.\n\n" +
			"Students on other machines can send you their record.jsonl. Name each file after its student, and put them in one folder.",
		Example: "  redislab report\n  redislab report --format html --out class.html ~/.local/state/redislab\n  redislab report anna.jsonl ben.jsonl",
		RunE: func(cmd *cobra.Command, dirs []string) error {
			defer root.showProgress(cmd.ErrOrStderr(), say.Textf("reading the records", "正在读取学习记录"))()
			if ext := strings.TrimPrefix(filepath.Ext(out), "."); !cmd.Flags().Changed("format") && slices.Contains(report.Formats(), ext) {
				format = ext
			}
			if !slices.Contains(report.Formats(), format) {
				return asUsageError(fmt.Errorf("unknown format %q: use one of %s", format, strings.Join(report.Formats(), ", ")))
			}
			if table != "" && table != "all" && !slices.Contains(report.TableNames(), table) {
				return asUsageError(fmt.Errorf("unknown table %q: use all or one of %s", table, strings.Join(report.TableNames(), ", ")))
			}
			lang, _ := root.language() // report returns the error
			tell := func(t say.Text) { fmt.Fprintln(cmd.ErrOrStderr(), widget.StripControls(t.In(lang))) }
			r, err := root.buildReport(dirs, tell)
			if err != nil {
				return err
			}
			tables, names := []string{table}, []string{out}
			if format == "csv" && table == "" {
				tables = report.TableNames()[:len(r.Tables)]
				names = tableFiles(out, tables)
			}
			if out == "" {
				err = r.OnlyTable(tables[0]).Write(cmd.OutOrStdout(), format)
			} else {
				err = root.saveReport(r, format, tables, names, dirs)
			}
			switch {
			case err != nil:
			case len(names) > 1:
				tell(say.Textf("Written: %s", "已写入：%s", strings.Join(names, ", ")))
			case len(tables) > 1:
				tell(say.Textf("This is the table of the class. For the others, add --table predictions, --table steps or --out FILE.",
					"这是全班的总表。其他表格请加 --table predictions、--table steps 或 --out 文件名。"))
			}
			return err
		},
	}
	cmd.Flags().StringVar(&format, "format", "text", "text, csv or html")
	cmd.Flags().StringVar(&out, "out", "", "write to this file instead of standard output")
	cmd.Flags().StringVar(&table, "table", "", "class, predictions, steps, tasks or all (default: all)\n"+
		"csv defaults to the class table; with --out, each other table gets its own file")
	return cmd
}

// saveReport writes tables[i] to the file names[i]. Teachers edit reports, and an edit can keep a report's form. So
// unless every existing file is shown to be unedited, saveReport writes nothing.
func (s *settings) saveReport(r report.Report, format string, tables, names, inputs []string) error {
	stateDir, _ := state.Dir(s.stateDir, os.Getenv) // the store works without one
	sums := checksums.Store{StateDir: stateDir}
	files := make([]*output.File, len(names))
	texts := make([]string, len(names))
	for i, name := range names {
		var text strings.Builder
		err := r.OnlyTable(tables[i]).Write(&text, format)
		if err != nil {
			return err
		}
		texts[i] = text.String()
		isUnedited := func(old string) bool { return old == texts[i] || sums.IsUnedited(name, old) }
		files[i], err = output.CheckWhole(name, isUnedited, inputs...)
		if err != nil {
			return fmt.Errorf("--out: %w", err)
		}
	}
	for i, file := range files {
		if err := file.WriteString(texts[i]); err != nil {
			return err
		}
		sums.Record(names[i], texts[i])
	}
	return nil
}

// tableFiles returns out and, if that is a file, one beside it for each further table: a spreadsheet expects one table in a file.
func tableFiles(out string, tables []string) []string {
	files, ext := []string{out}, filepath.Ext(out)
	if info, err := os.Lstat(out); out == "" || err == nil && !info.Mode().IsRegular() {
		return files
	}
	for _, table := range tables[1:] {
		files = append(files, strings.TrimSuffix(out, ext)+"-"+table+ext)
	}
	return files
}

// buildReport returns the report on the students in these folders. Without folders, it uses the user's
// own state folder.
func (s *settings) buildReport(dirs []string, warn func(say.Text)) (r report.Report, err error) {
	lang, err := s.language()
	if err != nil {
		return r, err
	}
	all, err := s.chapters()
	if err != nil {
		return r, err
	}
	all[0].Lessons = append(all[0].Lessons, play.Demo())
	if len(dirs) == 0 {
		own, err := state.Dir(s.stateDir, os.Getenv)
		if err != nil {
			return r, err
		}
		dirs = []string{own}
	}
	students, warnings, err := report.Read(dirs...)
	for _, w := range warnings {
		warn(say.Textf("%v", "%v", w))
	}
	return report.New(students, exercises.SummarizeChapters(all...), lang), err
}
