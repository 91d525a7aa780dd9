package deploy

import (
	"cmp"
	"maps"

	"mvdan.cc/sh/v3/syntax"
)

// loop follows the body for as long as next returns a true outcome. A loop that waits for other containers is taken to
// end.
func (s shell) loop(body []*syntax.Stmt, next func(shell) outcome) (out string, last outcome) {
	outer := s.leftEarly
	s.isInLoop, s.mayBreak, s.leftEarly = true, true, nil
	for s.step() {
		status := next(s)
		if s.jump != noJump || status == failed {
			break
		}
		if !status.isTrue() {
			s.assume("The loops that wait in start commands come to an end.", "启动命令中的等待循环都会结束。")
			out += s.either(s.aside(nil), s.aside(body))
			break
		}
		var text string
		text, last = s.list(body)
		if out = s.checked(out+text, nil); s.jump == toNextRound {
			s.jump = noJump
		}
		if s.jump != noJump {
			break
		}
	}
	if s.jump == outOfLoop {
		s.jump = noJump
	}
	if s.leftEarly != nil {
		s.merge(s.leftEarly)
	}
	s.leftEarly = outer
	if !last.isCertain() && last != uncomputed { // a loop that waits has ended well
		last = succeeded
	}
	return out, last
}

func (s shell) whileLoop(c *syntax.WhileClause) (string, outcome) {
	var last variables
	lastLeft := 0
	return s.loop(c.Do, func(s shell) outcome {
		if s.leftEarly != nil {
			return unknown
		}
		now, left := s.snapshot(), len(s.args)+len(*cmp.Or(s.stdin, new("")))
		_, status := s.condition(c.Cond...)
		if c.Until {
			status = status.negated()
		}
		if status.isTrue() && last != nil && left == lastLeft && maps.Equal(now, last) { // it never ends
			s.isKeptAlive = s.hasServer
			s.leave(outOfShell)
			return failed
		}
		last, lastLeft = now, left
		return status
	})
}

func (s shell) forLoop(c *syntax.ForClause) (string, outcome) {
	if counted, ok := c.Loop.(*syntax.CStyleLoop); ok {
		step := counted.Init
		return s.loop(c.Do, func(s shell) outcome {
			s.arithmetic(step)
			step = counted.Post
			return s.arithmetic(counted.Cond)
		})
	}
	words := c.Loop.(*syntax.WordIter)
	items := s.fields(words.Items...)
	if !words.InPos.IsValid() {
		items = s.args
	}
	probes := s.probes
	out, status := s.loop(c.Do, func(s shell) outcome {
		if len(items) == 0 {
			return failed
		}
		item := items[0]
		s.setVariable(words.Name.Value, item)
		if items = items[1:]; isUnknown(item) {
			return unknown
		}
		return succeeded
	})
	if len(items) > 0 && number(items[0]) < 0 && s.probes > probes && !s.isUnsure { // numbers only count attempts
		s.refuse("its loop takes the first host that answers, which only the run shows", "其循环会选取第一个应答的主机，这只有运行时才能得知")
	}
	return out, status
}
