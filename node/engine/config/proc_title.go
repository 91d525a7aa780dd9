package config

import (
	"cmp"
	"strconv"
	"strings"
)

// ProcTitle returns what ps should show, according to proc-title-template, for a server that was started as program.
func (s *Set) ProcTitle(program string) string {
	title, _ := expandTitle(s.String("proc-title-template"), func(variable string) (string, bool) {
		switch variable {
		case "title":
			return program, true
		case "listen-addr":
			return s.listenAddr(), true
		case "server-mode":
			switch {
			case s.Sentinel():
				return "[sentinel]", true
			case s.Bool("cluster-enabled"):
				return "[cluster]", true
			}
			return "", true
		case "config-file":
			return cmp.Or(s.File(), "-"), true
		}
		return s.String(variable), true // port, tls-port, unixsocket
	})
	return title
}

func (s *Set) listenAddr() string {
	port := cmp.Or(s.Int("port"), s.Int("tls-port"))
	if port == 0 {
		return "unixsocket:" + s.String("unixsocket")
	}
	host := "*"
	if bind := s.Bind(); len(bind) > 0 {
		host = bind[0]
	}
	return host + ":" + strconv.FormatInt(port, 10)
}

// checkProcTitle checks a template: its variables must be known, and it must not be blank if the process's own title is.
func checkProcTitle(template string) string {
	_, ok := expandTitle(template, func(variable string) (string, bool) {
		switch variable {
		case "listen-addr", "config-file", "port", "tls-port":
			return variable, true // never empty
		case "title", "server-mode", "unixsocket":
			return "", true // may be empty
		}
		return "", false
	})
	if !ok {
		return "template format is invalid or contains unknown variables"
	}
	return ""
}

// expandTitle replaces the variables of a template; {{ stands for {. It returns false for a template that is malformed, has
// a variable without a value, or leaves only blanks.
func expandTitle(template string, value func(variable string) (string, bool)) (title string, ok bool) {
	for template != "" {
		before, variable, found := strings.Cut(template, "{")
		title += before
		if !found {
			break
		}
		if rest, escaped := strings.CutPrefix(variable, "{"); escaped {
			title += "{"
			template = rest
			continue
		}
		name, rest, closed := strings.Cut(variable, "}")
		text, known := value(name)
		if !closed || !known {
			return "", false
		}
		title += text
		template = rest
	}
	title = strings.Trim(title, " ")
	return title, title != ""
}
