package assembly

import (
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"
)

// SpareMemory returns the bytes that this process could take without swapping, and without
// exceeding the limit of its control group or of one above. Only Linux tells.
func SpareMemory() (bytes int64, known bool) { return readSpareMemory(os.DirFS("/")) }

func readSpareMemory(root fs.FS) (spare int64, known bool) {
	kib, known := readNumber(root, "proc/meminfo", "MemAvailable:")
	if !known {
		return 0, false
	}
	spare = kib << 10
	for _, l := range listLimits(root) {
		spare = min(spare, l.bytes-l.usedBytes)
	}
	return max(spare, 0), true
}

// MemoryLimit returns the lowest limit of this process's control group and of those above, or 0 if there is none.
func MemoryLimit() int64 { return readMemoryLimit(os.DirFS("/")) }

func readMemoryLimit(root fs.FS) int64 {
	const unlimited = 1 << 62 // version 1 has no word for it, only a number above this
	lowest := int64(unlimited)
	for _, l := range listLimits(root) {
		lowest = min(lowest, l.bytes)
	}
	if lowest == unlimited {
		return 0
	}
	return lowest
}

// cgroupLimit is a limit of a control group, and how much of it is in use.
type cgroupLimit struct{ bytes, usedBytes int64 }

func listLimits(root fs.FS) (list []cgroupLimit) {
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // without it there are none
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, dir, _ := strings.Cut(rest, ":")
		if files, limits := cgroupVersions[controllers]; limits {
			list = append(list, files.readLimits(root, dir)...)
		}
	}
	return list
}

// cgroupFiles says where a version of control groups keeps a group's limits, and which line of
// memory.stat is the memory that can't be reclaimed.
type cgroupFiles struct {
	mount, used string
	limits      []string
}

// cgroupVersions is by the controllers of a line in /proc/self/cgroup.
var cgroupVersions = map[string]cgroupFiles{
	"":       {"sys/fs/cgroup", "anon ", []string{"memory.max", "memory.high"}},
	"memory": {"sys/fs/cgroup/memory", "total_rss ", []string{"memory.limit_in_bytes"}},
}

// readLimits returns the limits of a group and of those above it. A container may see its group only as the root.
func (f cgroupFiles) readLimits(root fs.FS, dir string) (list []cgroupLimit) {
	for dir = path.Clean("/" + dir); ; dir = path.Dir(dir) {
		used, _ := readNumber(root, path.Join(f.mount, dir, "memory.stat"), f.used)
		for _, name := range f.limits {
			if limit, set := readNumber(root, path.Join(f.mount, dir, name), ""); set {
				list = append(list, cgroupLimit{limit, used})
			}
		}
		if dir == "/" {
			return list
		}
	}
}

// readNumber returns the number behind the first line of a file that begins with a prefix.
func readNumber(root fs.FS, name, prefix string) (n int64, found bool) {
	text, _ := fs.ReadFile(root, name) // a missing file has no such line
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, prefix); ok {
			digits, _, _ := strings.Cut(strings.TrimSpace(rest), " ")
			n, err := strconv.ParseInt(digits, 10, 64)
			return n, err == nil
		}
	}
	return 0, false
}
