package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"redislab/lab/control"
	"redislab/lab/say"
	"redislab/node/resp"
	"redislab/tui/internal/ui/jsonout"
)

func ctlCommand() *cobra.Command {
	var api string
	var asJSON bool
	cmd := &cobra.Command{
		Use: "ctl COMMAND...", Short: "Send a command to a running lab, such as: kill master",
		Long: "Send a command to the lab at $REDISLAB_URL, and print the answer. redislab ctl help lists the commands.\n" +
			"Any HTTP client can do the same: curl -d 'kill master' \"$REDISLAB_URL\"\n\nThe exit status is 1 if the command fails, and 2 if it is malformed.",
		Example: "  redislab ctl kill master\n  redislab ctl wait-failover\n  redislab ctl cut client '*'\n  redislab ctl @node-2 INFO replication\n  redislab ctl reset",
		RunE: func(cmd *cobra.Command, words []string) error {
			switch api = cmp.Or(api, os.Getenv("REDISLAB_URL")); {
			case len(words) == 0:
				return asUsageError(say.Errorf("ctl takes a command, such as kill master; redislab ctl help lists them", "ctl 需要一条命令，例如 kill master；redislab ctl help 会列出所有命令"))
			case api == "" && words[0] == "help":
				_, err := fmt.Fprintln(cmd.OutOrStdout(), strings.Join(control.Usage(), "\n"))
				return err
			case api == "":
				return asUsageError(say.Errorf("REDISLAB_URL is not set: start a lab with redislab up, and copy the export line that it prints",
					"没有设置 REDISLAB_URL：请用 redislab up 启动实验环境，并复制它输出的 export 命令"))
			}
			body, reply, err := postCommand(cmd, api, words)
			if err != nil {
				return err
			}
			if asJSON || reply.Info != nil {
				_, err = io.WriteString(cmd.OutOrStdout(), jsonout.Escape(string(body)))
			} else if reply.OK {
				printAnswer(cmd.OutOrStdout(), reply.Answer)
			}
			switch {
			case reply.Code == "bad-command":
				return asUsageError(errors.New(reply.Error))
			case !reply.OK:
				return errors.New(reply.Error)
			}
			return err
		},
	}
	cmd.Flags().SetInterspersed(false) // a Redis command may have arguments like -1
	cmd.Flags().StringVar(&api, "url", "", "the lab's control API (default: $REDISLAB_URL)")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the API's JSON reply")
	return cmd
}

// postCommand sends a command. A single word is taken as the whole line.
func postCommand(cmd *cobra.Command, api string, words []string) (body []byte, reply control.Reply, err error) {
	line := words[0]
	for _, w := range words[1:] {
		line += " " + resp.Word(w)
	}
	request, err := http.NewRequestWithContext(cmd.Context(), http.MethodPost, api, strings.NewReader(line))
	var response *http.Response
	if err == nil {
		response, err = (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request) // no proxy may see the secret
	}
	if err == nil {
		defer response.Body.Close()
		body, err = io.ReadAll(response.Body)
	}
	if err == nil {
		decoder := json.NewDecoder(bytes.NewReader(body))
		decoder.UseNumber()
		err = decoder.Decode(&reply)
	}
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err // without the secret
	}
	if err != nil && cmd.Context().Err() == nil {
		err = say.Errorf("no lab answers at the URL: %w; each redislab up prints a new REDISLAB_URL", "该 URL 上没有实验环境响应：%w；每次 redislab up 都会输出新的 REDISLAB_URL", err)
	}
	return body, reply, err
}

// printAnswer prints an answer as redis-cli --raw does: each item of a list on a line.
func printAnswer(w io.Writer, answer any) {
	switch answer := answer.(type) {
	case []any:
		for _, item := range answer {
			printAnswer(w, item)
		}
	case nil:
		fmt.Fprintln(w)
	default:
		text := fmt.Sprint(answer)
		if isTerminalFile(w) { // a pipe gets the raw reply
			text = resp.EscapeControls(text)
		}
		_, _ = fmt.Fprintln(w, text)
	}
}
