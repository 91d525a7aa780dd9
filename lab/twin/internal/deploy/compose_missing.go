package deploy

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"redislab/lab/base/lists"
	"redislab/lab/say"
)

// lacks reports whether a path is inside the input, and nothing is there.
func (in *input) lacks(path string) bool {
	_, isGenerated := in.overlay[absolute(path)]
	return !isGenerated && slices.ContainsFunc(in.roots, func(root *os.Root) bool {
		name, _ := filepath.Rel(root.Name(), absolute(path))
		_, err := root.Lstat(name)
		return filepath.IsLocal(name) && errors.Is(err, fs.ErrNotExist)
	})
}

// isInCheckout reports whether a folder of the input above a path is evidently a whole checkout.
func (in *input) isInCheckout(path string) bool {
	for dir := filepath.Dir(absolute(path)); dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if root, _, _ := in.find(filepath.Join(dir, ".git")); root != nil || in.isFile(filepath.Join(dir, ".gitignore")) {
			return true
		}
	}
	return false
}

// refuseMissing refuses a file that can't be read. If it lies in a folder above, the refusal has the command that includes that folder.
func (r *reading) refuseMissing(file string) {
	if r.Refusal != nil {
		return
	}
	r.missing = file
	folder := r.folderWith(file)
	if folder == "" {
		r.refuse("%s is missing, unreadable or outside the input", "%s 不存在、无法读取或不在输入范围内", file)
		return
	}
	named := r.named
	if len(named) == 0 {
		named = []string{r.Source}
	}
	command := "redislab whatif " + strings.Join(lists.Map(append(slices.Clip(named), folder), say.ShellPath), " ")
	r.Refusal = say.Errorf("%s: %s is outside the input. To let it be read, run `%s`", "%s：%s 不在输入范围内。如要读取它，请执行 `%s`", r.where, file, command)
}

// folderWith returns the closest folder with the deployment's file and one that it names by a relative path, unless the input has that folder.
func (r *reading) folderWith(file string) string {
	folder := filepath.Dir(r.Source)
	name, err := filepath.Rel(folder, file)
	if err != nil || strings.Contains(file, "~") || unsetVariable.MatchString(file) {
		return ""
	}
	for isUp := true; isUp; {
		if name, isUp = strings.CutPrefix(name, ".."+string(filepath.Separator)); isUp {
			folder = filepath.Join(folder, "..")
		}
	}
	if root, _, _ := r.find(folder); root != nil || absolute(folder) == filepath.Dir(absolute(folder)) {
		return ""
	}
	return folder
}

// readConf returns the text of a configuration file. For one that is mounted and doesn't exist, Docker mounts an empty folder.
func (c *container) readConf(name string) string {
	m, source := c.mountOf(c.abs(name))
	file := filepath.FromSlash(source)
	_, isWritten := c.written[c.abs(name)]
	switch {
	case isWritten || m.kind != bindMount || !c.lacks(file) || unsetVariable.MatchString(file) || c.Refusal != nil:
		return c.readFile(name)
	case m.target != c.abs(name):
		return c.readFile(name) // another container may write it into the mounted folder
	case c.isInCheckout(file):
		c.failToJoin(noFix,
			"the checkout lacks the file mounted at %s, so Docker mounts an empty folder "+
				"and Redis can't start as configured; add or generate it",
			"代码库里没有挂载到 %s 的文件，Docker 会挂载一个空目录，Redis 无法按配置启动；请添加或生成该文件", m.target)
	default:
		c.refuse("%s is missing. If the Docker host has it, add it to the input. If not, Docker mounts an empty folder and Redis can't start as configured",
			"%s 不存在。如果 Docker 主机上有它，请把它加入输入；如果没有，Docker 会挂载一个空目录，Redis 无法按配置启动", file)
	}
	if c.missing == "" {
		c.missing = file
	}
	return ""
}
