//go:build linux

package shell

import "mvdan.cc/sh/v3/syntax"

// finalCommands returns the positions of the commands that may replace the shell: exec, and the last command. The interpreter runs
// subshells and jobs in the shell's own process. So no command in a subshell may replace it, and none at all in a script with jobs.
func finalCommands(script *syntax.File) (final []syntax.Pos) {
	if len(script.Stmts) == 0 || hasJobs(script) {
		return nil
	}
	syntax.Walk(script, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.Subshell, *syntax.CmdSubst, *syntax.FuncDecl: // a subshell may call the function
			return false
		case *syntax.BinaryCmd:
			return isList(node)
		case *syntax.CallExpr:
			if len(node.Args) > 0 && node.Args[0].Lit() == "exec" {
				final = append(final, node.Args[0].Pos())
			}
		}
		return true
	})
	for last := script.Stmts[len(script.Stmts)-1]; !last.Negated; {
		if call, ok := last.Cmd.(*syntax.CallExpr); ok && len(call.Args) > 0 {
			return append(final, call.Args[0].Pos())
		}
		list, ok := last.Cmd.(*syntax.BinaryCmd)
		if !ok || !isList(list) {
			break
		}
		last = list.Y
	}
	return final
}

// isList reports whether commands are joined by && or ||, not by a pipe.
func isList(c *syntax.BinaryCmd) bool { return c.Op == syntax.AndStmt || c.Op == syntax.OrStmt }

// hasJobs reports whether a script runs anything in the background.
func hasJobs(script *syntax.File) (found bool) {
	syntax.Walk(script, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.Stmt:
			found = found || node.Background
		case *syntax.ProcSubst:
			found = true
		}
		return !found
	})
	return found
}
