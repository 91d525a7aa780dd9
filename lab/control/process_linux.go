package control

import (
	"bytes"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
)

func processAttr(ownGroup bool) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: ownGroup, Pdeathsig: syscall.SIGKILL}
}

// descendants finds a program's processes by their group, by their parent, or by a marker in their environment.
type descendants struct {
	root   process
	marker []byte
	known  map[int]uint64 // start times by ID, since IDs are reused; nil without a usable /proc
}

type process struct {
	id, parent, group int
	started           uint64
	isZombie          bool
}

func descendantsOf(pid int, marker string) descendants {
	root, ok := readProcess(strconv.Itoa(pid))
	if self, _ := os.Readlink("/proc/self"); !ok || self != strconv.Itoa(os.Getpid()) { // the IDs may be those of another namespace
		return descendants{}
	}
	return descendants{root, []byte(marker), map[int]uint64{pid: root.started}}
}

func readProcess(id string) (p process, ok bool) {
	stat, _ := os.ReadFile("/proc/" + id + "/stat")
	f := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:])) // the name may contain anything
	if len(f) < 20 {
		return p, false
	}
	p.isZombie = f[0] == "Z" && f[17] == "1" // with more threads, only the first has ended
	_, err := fmt.Sscan(id+" "+f[1]+" "+f[2]+" "+f[19], &p.id, &p.parent, &p.group, &p.started)
	return p, err == nil
}

// list returns the processes that still run, and whether it can tell.
func (d descendants) list() (pids []int, ok bool) {
	entries, err := os.ReadDir("/proc")
	if err != nil || d.known == nil {
		return nil, false
	}
	var found []process
	others := map[int][]process{} // by parent
	for _, e := range entries {
		switch p, ok := readProcess(e.Name()); {
		case !ok || p.isZombie || p.started < d.root.started:
		case d.known[p.id] == p.started || p.group == d.root.id || d.isMarked(e.Name()):
			found = append(found, p)
		default:
			others[p.parent] = append(others[p.parent], p)
		}
	}
	for i := 0; i < len(found); i++ {
		p := found[i]
		d.known[p.id] = p.started
		pids, found = append(pids, p.id), append(found, others[p.id]...)
	}
	return pids, true
}

func (d descendants) isMarked(id string) bool {
	env, _ := os.ReadFile("/proc/" + id + "/environ")
	return bytes.Contains(env, d.marker)
}
