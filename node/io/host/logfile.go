package host

import "os"

// logFile is a log file that logrotate may rename: the next line must then go to a new file with the old name. Redis opens the file for
// each line. logFile keeps it open and only checks that the name still belongs to it.
type logFile struct {
	name    string // "" for no file
	maxSize int64  // maximum size in bytes, 0 for no limit

	f    *os.File // nil until it can be opened
	info os.FileInfo
}

// write appends a line. A line that can't be written, or for which there is no room, is lost; the next write tries again.
func (l *logFile) write(line string) {
	size, err := l.open()
	if err != nil || l.maxSize > 0 && size+int64(len(line)) > l.maxSize {
		return
	}
	_, _ = l.f.WriteString(line)
}

// open makes sure that f is the file with that name, and returns its size.
func (l *logFile) open() (size int64, err error) {
	if l.f != nil {
		if size, same := sizeIfSame(l.name, l.info); same {
			return size, nil
		}
		l.close()
	}
	f, err := os.OpenFile(l.name, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return 0, err
	}
	if l.info, err = f.Stat(); err != nil {
		f.Close()
		return 0, err
	}
	l.f = f
	return l.info.Size(), nil
}

func (l *logFile) close() {
	if l.f != nil {
		l.f.Close()
		l.f = nil
	}
}
