package view

import (
	"strconv"
	"strings"
	"time"
)

// ParseInfo returns the fields of a reply to INFO or CLUSTER INFO.
func ParseInfo(text string) map[string]string {
	fields := map[string]string{}
	for line := range strings.SplitSeq(text, "\n") {
		line = strings.TrimRight(line, "\r")
		if name, value, ok := strings.Cut(line, ":"); ok && !strings.HasPrefix(line, "#") {
			fields[name] = value
		}
	}
	return fields
}

// Number returns a field as an integer, or otherwise if the field is missing or not a number.
func Number(info map[string]string, name string, otherwise int64) int64 {
	if n, err := strconv.ParseInt(info[name], 10, 64); err == nil {
		return n
	}
	return otherwise
}

func durationField(f map[string]string, name string) time.Duration {
	return time.Duration(Number(f, name, 0)) * time.Millisecond
}

// joinHostPort is net.JoinHostPort, which this package may not import.
func joinHostPort(host, port string) string {
	if strings.Contains(host, ":") {
		host = "[" + host + "]"
	}
	return host + ":" + port
}
