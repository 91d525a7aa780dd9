package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"redislab/lab/base/output"
	"redislab/lab/base/secret"
	"redislab/lab/say"
	"redislab/node/resp"
	"redislab/tui/internal/ui/jsonout"
)

// reportFlags are the flags that redislab explain and redislab whatif share.
type reportFlags struct {
	asJSON, anonymize bool
	htmlFile          string
	page              *output.File // of htmlFile; see checkPage
}

func (f *reportFlags) addTo(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&f.asJSON, "json", false, "print the report as JSON")
	cmd.Flags().StringVar(&f.htmlFile, "html", "", "also write the whole report to `FILE` as one HTML page")
	cmd.Flags().BoolVar(&f.anonymize, "anonymize", false, "replace addresses, IDs and names, for pasting into an issue")
}

// checkPage prepares the file of --html. It returns paths without the earlier page, which a pattern like * matches in a second run.
func (f *reportFlags) checkPage(cmd *cobra.Command, paths []string, otherInputs ...string) (_ []string, err error) {
	others := slices.DeleteFunc(slices.Clone(paths), func(path string) bool { return output.Same(path, f.htmlFile) })
	if info, err := os.Stat(f.htmlFile); err == nil && info.Size() > 0 && len(others) > 0 {
		paths = others // unless it is a page, it is refused for its content
	}
	f.page, err = verdictFile(cmd, "--html", f.htmlFile, isPage, slices.Concat(paths, otherInputs))
	return paths, err
}

// write saves the HTML page if the flags ask for it. It then prints the report as JSON, or calls showText.
func (f reportFlags) write(out io.Writer, report any, writeHTML func(io.Writer) error, showText func() error) error {
	if err := f.page.Write(writeHTML); err != nil {
		return err
	}
	if !f.asJSON {
		return showText()
	}
	encoder := jsonout.NewEncoder(out)
	encoder.SetIndent("", "  ")
	return encoder.Encode(report)
}

// failReport prints why there is no report, and returns the exit status for that. The usual status 1 would mean findings.
func failReport(cmd *cobra.Command, lang say.Lang, err error) int {
	if errors.Is(err, context.Canceled) {
		err = say.Errorf("interrupted, so there is no report", "已中断，没有生成报告")
	}
	message := secret.Hide(say.In(lang, err), secret.Args(os.Args))
	_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "redislab: %s\n", resp.EscapeControls(message))
	return exitUsage
}
