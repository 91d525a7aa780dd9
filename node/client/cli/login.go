package cli

import (
	"fmt"
	"strconv"
	"strings"

	"redislab/node/client/dialog"
	"redislab/node/resp"
)

// connect opens a new connection and prepares it as the options say. If the server refuses a step, connect returns that error, but the
// connection stays open: redis-cli sends the command all the same.
func (p *cliSession) connect() (err error) {
	p.disconnect()
	if p.conn, err = p.dial(p.server); err != nil {
		return err
	}
	if p.password != nil {
		if err := p.sendSetupCommand("AUTH", p.authCommand()...); err != nil {
			return err
		}
	}
	if err := p.selectDB(); err != nil || !p.resp3 {
		return err
	}
	return p.sendSetupCommand("HELLO 3", "HELLO", "3")
}

func (p *cliSession) disconnect() {
	if p.conn != nil {
		_ = p.conn.Close() // the connection is given up, so an error doesn't matter
		p.conn = nil
	}
	p.state = dialog.State{}
}

func (o *options) authCommand() []string {
	if o.user == nil {
		return []string{"AUTH", *o.password}
	}
	return []string{"AUTH", *o.user, *o.password}
}

// selectDB selects the database that is wanted, unless the connection has it already.
func (p *cliSession) selectDB() error {
	if p.db == p.state.DB {
		return nil
	}
	db := strconv.Itoa(p.db)
	return p.sendSetupCommand("SELECT "+db, "SELECT", db)
}

// sendSetupCommand sends a command whose reply is not printed. step names it in the error.
func (p *cliSession) sendSetupCommand(step string, args ...string) error {
	v, err := p.conn.do(args...)
	if err != nil {
		p.disconnect()
		return err
	}
	if v.Err() != nil {
		return fmt.Errorf("%s failed: %w", step, v.Err())
	}
	p.state.Note(args, v)
	return nil
}

// trackState records what a command has changed. The database that it leaves selected is also the one for the next connection.
func (p *cliSession) trackState(args []string, reply resp.Value) {
	before := p.state.Committed()
	p.state.Note(args, reply)
	name, ok := strings.ToLower(args[0]), reply.Err() == nil
	if now := p.state.Committed(); now != before || ok && (name == "select" || name == "reset") {
		p.db = now
	}
	if ok && name == "auth" { // the server may have refused -n before
		p.printError(p.selectDB())
	}
}
