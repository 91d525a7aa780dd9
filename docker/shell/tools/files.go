//go:build linux

package tools

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/u-root/u-root/pkg/core"
	"github.com/u-root/u-root/pkg/core/chmod"
	"github.com/u-root/u-root/pkg/core/cp"
	"github.com/u-root/u-root/pkg/core/mv"
	"github.com/u-root/u-root/pkg/core/rm"
)

// uroot returns a utility of u-root as it is.
func uroot[C core.Command](utility func() C) func(*call) error {
	return func(c *call) error { return c.delegate(utility(), c.args...) }
}

func (c *call) delegate(utility core.Command, args ...string) error {
	utility.SetIO(c.in, c.out, c.errs)
	return utility.Run(args...)
}

// changeMode is u-root's chmod, with -R, modes such as 1777, and lists such as u+w,go-r.
func changeMode(c *call) error {
	recursive := c.option("R", "recursive")
	if err := c.parse("MODE FILE...", 2, many); err != nil {
		return err
	}
	if bits, err := strconv.ParseUint(c.args[0], 8, 12); err == nil {
		return eachFile(c.args[1:], *recursive, func(path string, isLink bool) error {
			if isLink {
				return nil
			}
			if err := syscall.Chmod(path, uint32(bits)); err != nil {
				return &fs.PathError{Op: "chmod", Path: path, Err: err}
			}
			return nil
		})
	}
	for mode := range strings.SplitSeq(c.args[0], ",") {
		args := append([]string{mode}, c.args[1:]...)
		if *recursive {
			args = append([]string{"-recursive"}, args...)
		}
		if err := c.delegate(chmod.New(), args...); err != nil {
			return err
		}
	}
	return nil
}

// move is u-root's mv, but also moves files between a volume and the rest of the container.
func move(c *call) error {
	c.option("f", "force") // it never asks
	if err := c.parse("SOURCE... TARGET", 2, many); err != nil {
		return err
	}
	if err := c.delegate(mv.New(), c.args...); !errors.Is(err, syscall.EXDEV) {
		return err
	}
	if err := c.delegate(cp.New(), append([]string{"-RP"}, c.args...)...); err != nil {
		return err
	}
	return c.delegate(rm.New(), append([]string{"-r"}, c.args[:len(c.args)-1]...)...)
}

func chown(c *call) error {
	recursive := c.option("R", "recursive")
	if err := c.parse("[USER][:GROUP] FILE...", 2, many); err != nil {
		return err
	}
	uid, gid, err := owner(c.args[0])
	if err != nil {
		return err
	}
	return eachFile(c.args[1:], *recursive, func(path string, isLink bool) error {
		if isLink {
			return os.Lchown(path, uid, gid)
		}
		return os.Chown(path, uid, gid)
	})
}

// eachFile calls change for files, and with recursive for all that is in them. isLink is true for a link that must not be followed.
func eachFile(files []string, recursive bool, change func(path string, isLink bool) error) (err error) {
	for _, file := range files {
		if !recursive {
			err = errors.Join(err, change(file, false))
			continue
		}
		err = errors.Join(err, filepath.WalkDir(file, func(path string, entry fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			return change(path, entry.Type() == fs.ModeSymlink)
		}))
	}
	return err
}

// owner returns the IDs for USER:GROUP, and -1 for a part that is missing.
func owner(text string) (uid, gid int, err error) {
	name, group, _ := strings.Cut(text, ":")
	if u, err := user.Lookup(name); err == nil {
		name = u.Uid
	}
	if g, err := user.LookupGroup(group); err == nil {
		group = g.Gid
	}
	ids := []int{-1, -1}
	for i, part := range []string{name, group} {
		if part == "" {
			continue
		}
		if ids[i], err = strconv.Atoi(part); err != nil {
			return 0, 0, fmt.Errorf("no such user or group: %s", part)
		}
	}
	return ids[0], ids[1], nil
}

func ln(c *call) error {
	symbolic, force := c.option("s", "symbolic"), c.option("f", "force")
	if err := c.parse("TARGET LINK", 2, 2); err != nil {
		return err
	}
	target, link := c.args[0], c.args[1]
	if info, err := os.Stat(link); err == nil && info.IsDir() {
		link = filepath.Join(link, filepath.Base(target))
	}
	if *force {
		_ = os.Remove(link) // if it stays, making the link fails
	}
	if *symbolic {
		return os.Symlink(target, link)
	}
	return os.Link(target, link)
}

func basename(c *call) error {
	if err := c.parse("PATH [SUFFIX]", 1, 2); err != nil {
		return err
	}
	name := filepath.Base(c.args[0])
	if name != c.Arg(1) {
		name = strings.TrimSuffix(name, c.Arg(1))
	}
	fmt.Fprintln(c.out, name)
	return nil
}

func dirname(c *call) error {
	if err := c.parse("PATH", 1, 1); err != nil {
		return err
	}
	fmt.Fprintln(c.out, filepath.Dir(filepath.Clean(c.args[0])))
	return nil
}

// keepOwner gives a new file the owner of an old one, if this user may do that.
func keepOwner(path string, old fs.FileInfo) {
	stat := old.Sys().(*syscall.Stat_t)
	_ = os.Chown(path, int(stat.Uid), int(stat.Gid))
}
