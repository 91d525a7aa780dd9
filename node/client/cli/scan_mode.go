package cli

import (
	"errors"
	"fmt"
	"strings"

	"redislab/node/resp"
)

// runScan prints the keys, one a line.
func (p *cliSession) runScan() error {
	return p.scanKeys(1, func(keys []string) error {
		var lines strings.Builder
		for _, key := range keys {
			if p.format == formatStandard {
				key = resp.Quote(key)
			}
			lines.WriteString(key + "\n")
		}
		return p.print(lines.String())
	})
}

// scanKeys calls each for every page of keys. It pauses as -i says.
func (p *cliSession) scanKeys(pagesPerPause int, each func(keys []string) error) error {
	args := []string{"SCAN", "0"}
	if p.pattern != nil {
		args = append(args, "MATCH", *p.pattern)
	}
	if p.scanCount != "" {
		args = append(args, "COUNT", p.scanCount)
	}
	for pages := 1; ; pages++ {
		page, err := p.conn.do(args...)
		switch {
		case err != nil:
			return err
		case page.Err() != nil:
			return fmt.Errorf("SCAN error: %w", page.Err())
		case len(page.Items) != 2:
			return errors.New("Invalid element count from SCAN!")
		}
		if err := each(page.Items[1].Strings()); err != nil {
			return err
		}
		if args[1] = page.Items[0].Text; args[1] == "0" {
			return nil
		}
		if pages%pagesPerPause != 0 {
			continue
		}
		if err := p.sleep(p.interval); err != nil {
			return err
		}
	}
}
