package cli

import (
	"errors"
	"fmt"
	"strings"

	"redislab/node/resp"
)

// runScan prints the keys, one a line.
func (p *cliSession) runScan() error {
	args := []string{"SCAN", "0"}
	if p.pattern != nil {
		args = append(args, "MATCH", *p.pattern)
	}
	if p.scanCount != "" {
		args = append(args, "COUNT", p.scanCount)
	}
	for {
		page, err := p.conn.do(args...)
		switch {
		case err != nil:
			return err
		case page.Err() != nil:
			return fmt.Errorf("SCAN error: %w", page.Err())
		case len(page.Items) != 2:
			return errors.New("Invalid element count from SCAN!")
		}
		var lines strings.Builder
		for _, key := range page.Items[1].Strings() {
			if p.format == formatStandard {
				key = resp.Quote(key)
			}
			lines.WriteString(key + "\n")
		}
		if err := p.print(lines.String()); err != nil {
			return err
		}
		if args[1] = page.Items[0].Text; args[1] == "0" {
			return nil
		}
		if err := p.sleep(p.interval); err != nil {
			return err
		}
	}
}
