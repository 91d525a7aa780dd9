package deploy

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

var (
	openMode  = regexp.MustCompile(`^[0-7]*[2367]$|^[ug]*[ao][ugo]*[+=]\w*w`)
	stateName = regexp.MustCompile(`\.(rdb|aof)|appendonly|nodes|^/data(/\*(\.\*)?)?$`)
	logName   = regexp.MustCompile(`\.(log|pid)$`)
)

// isIgnoredFile reports whether Redis never reads what is written to a file.
func isIgnoredFile(name string) bool {
	return isUnder(name, "/dev") || isUnder(name, "/proc") || isUnder(name, "/sys") || logName.MatchString(name)
}

func (s shell) readFile(name string) string {
	if name == "/dev/null" {
		return ""
	}
	s.use(name, false)
	if slices.Contains(s.removed, s.abs(name)) && !s.exists(name) {
		s.unsupported("rm " + name)
	}
	return s.container.readFile(name)
}

// isListedFolder reports whether the image or a command has made a folder.
func (s shell) isListedFolder(dir string) bool {
	known := slices.Concat(strings.Fields(imageFolders), s.folders, []string{s.workdir})
	return s.spend(len(known)) && slices.ContainsFunc(known, func(name string) bool { return isUnder(name, dir) })
}

// requireFolder refuses a folder that may not exist. The model knows the folders of the official images only.
func (s shell) requireFolder(dir string) {
	m, _ := s.mountOf(dir)
	isOfficial := s.image.product != "" && !s.image.isBitnami && s.image.variant == "" && !s.hasPackages
	_, isFile := s.written[dir]
	hasMount := slices.ContainsFunc(s.mounts, func(m mount) bool { return isUnder(m.target, dir) })
	isMounted := hasMount || s.exists(dir) || m.kind == volumeMount
	if isFile || isOfficial && !isMounted && !s.isListedFolder(dir) {
		s.refuse("can't tell whether the folder %s exists; create it with `mkdir -p`",
			"无法判断目录 %s 是否存在；请用 `mkdir -p` 创建它", dir)
	}
}

func (s shell) write(name, text string, isAppended bool) {
	if isIgnoredFile(name) {
		return
	}
	s.requireSet(name)
	name = s.abs(name)
	s.use(name, true)
	s.requireFolder(path.Dir(name))
	if s.isListedFolder(name) {
		s.unsupported("> " + name)
	}
	old, isOld := s.written[name]
	file := writtenFile{text: text, isRenewed: !s.isOnce, isRoots: old.isRoots || !isOld && s.isRoot()}
	m, _ := s.mountOf(name)
	if m.isReadOnly {
		s.unsupported("> " + name)
	}
	if s.isUnsure {
		if s.exists(name) || s.sharedPath(name) != "" && strings.HasSuffix(name, ".conf") {
			s.refuse("what it writes to %s depends on what it finds at run time", "它写入 %s 的内容取决于运行时的情况", name)
		}
		file.text, isAppended = outputOf("if"), false
	}
	if isAppended {
		file.isRenewed = old.isRenewed
		if !file.isRenewed && !s.isOnce && strings.Contains(text, "sentinel monitor") {
			s.flagSecondMonitor()
		}
		file.isRenewed = file.isRenewed || !s.isOnce && configuresRedis.MatchString(s.expanded(text))
		if uncomputedOutput.MatchString(old.text) { // appending doesn't read it
			file.text = old.text
		} else if s.exists(name) {
			file.text = s.checked(s.readFile(name)+text, nil)
		}
	}
	s.written[name] = file
}

// fileCommand follows a command that changes files.
func (s shell) fileCommand(name string, args []string) (out string, status outcome, ok bool) {
	files, flags := operands(args), flagLetters(args)
	switch {
	case oneOf(name, "cp mv") && len(files) == 2:
		target := files[1]
		if s.isFolder(target) {
			target += "/" + path.Base(files[0])
		}
		isKept := strings.Contains(flags, "n")
		s.isOnce = s.isOnce || isKept
		if !isKept || !s.exists(target) {
			s.copyFile(files[0], target, name == "mv")
		}
	case name == "tee" && len(files) == 1:
		out = s.takeInput()
		s.write(files[0], out, strings.Contains(flags, "a"))
	case name == "dos2unix" && len(files) > 0:
		for _, file := range lists.Filter(files, s.exists) {
			s.editInPlace(file, strings.ReplaceAll(s.readFile(file), "\r\n", "\n"), false)
		}
	case name == "touch":
		for _, file := range slices.DeleteFunc(files, s.exists) {
			s.write(file, "", true)
		}
	case name == "mkdir":
		for _, dir := range lists.Map(files, s.abs) {
			if !strings.Contains(flags, "p") {
				s.requireFolder(path.Dir(dir))
				status = status.and(certainly(!s.isListedFolder(dir)))
			}
			if _, isFile := s.written[dir]; isFile {
				s.unsupported("mkdir " + dir)
			}
			s.folders = append(s.folders, dir)
		}
	case name == "rm":
		for _, file := range files {
			if !strings.Contains(flags, "f") && !s.exists(file) {
				status = failedOnce
			}
			s.remove(s.abs(file))
		}
	case name == "chown" && len(files) > 1 && !isRootUser(files[0]), name == "chmod" && len(files) > 1 && openMode.MatchString(files[0]):
		for _, file := range files[1:] {
			s.own(s.abs(file), strings.Contains(flags, "R"))
		}
	case name == "find" && len(files) > 0 && slices.Contains(args, "chown"):
		s.own(s.abs(files[0]), true)
	case oneOf(name, "chown chmod chgrp"), name == "ln" && strings.HasSuffix(strings.Join(files, " "), "/etc/localtime"):
	default:
		return "", unknown, false
	}
	return out, status, true
}

func (s shell) copyFile(source, target string, isMove bool) {
	text := s.readFile(source)
	s.busy = append(slices.Clip(s.busy), fileUse{s.abs(source), false})
	s.write(target, text, false)
	if m, _ := s.mountOf(s.abs(source)); isMove && m.kind == "" {
		delete(s.written, s.abs(source))
	}
}

func (s shell) remove(name string) {
	s.use(name, true)
	if s.isListedFolder(name) && !stateName.MatchString(name) {
		s.unsupported("rm " + name)
	}
	for file := range s.written {
		if matches, _ := path.Match(name, file); file != name && (matches || isUnder(file, name)) {
			s.unsupported("rm " + name)
		}
	}
	m, _ := s.mountOf(name)
	switch _, isWritten := s.written[name]; {
	case stateName.MatchString(name) && !s.isOnce:
		s.unmodelled("rm "+name, Restart|RollingRestart, say.Textf("It deletes the server's state at every start.", "它在每次启动时都会删除服务器的状态。"))
	case isWritten && s.isUnsure, s.exists(name) && m.kind != "" && strings.HasSuffix(name, ".conf") && !s.isHost:
		s.unsupported("rm " + name)
	case !s.isUnsure && !s.isOnce:
		s.removed = append(s.removed, name)
		fallthrough
	default:
		delete(s.written, name)
	}
}

// editInPlace follows sed -i, which replaces a file. isRepeated says that a restart undoes what Redis has written there.
func (s shell) editInPlace(name, text string, isRepeated bool) outcome {
	if m, _ := s.mountOf(s.abs(name)); m.kind == bindMount && m.target == s.abs(name) {
		if text != s.readFile(name) {
			s.refuse("`sed -i` can't replace %s, because that file is a mount; copy it first, and use the copy",
				"%s 是挂载点，`sed -i` 无法替换它；请先复制该文件，再使用副本", name)
		}
		return failed
	}
	s.isOnce = !s.written[s.abs(name)].isRenewed && (s.isOnce || !isRepeated)
	s.write(name, text, false)
	return succeeded
}
