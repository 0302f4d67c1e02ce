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
	groups, _ := fs.ReadFile(root, "proc/self/cgroup") // without it there are none
	for line := range strings.Lines(string(groups)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, dir, _ := strings.Cut(rest, ":")
		if files, limits := cgroupVersions[controllers]; limits {
			spare = min(spare, files.readRoom(root, dir, spare))
		}
	}
	return max(spare, 0), true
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

// readRoom lowers room to the least that a group or one above it has left. A container may see
// its group only as the root.
func (f cgroupFiles) readRoom(root fs.FS, dir string, room int64) int64 {
	for dir = path.Clean("/" + dir); ; dir = path.Dir(dir) {
		used, _ := readNumber(root, path.Join(f.mount, dir, "memory.stat"), f.used)
		for _, name := range f.limits {
			if limit, set := readNumber(root, path.Join(f.mount, dir, name), ""); set {
				room = min(room, limit-used)
			}
		}
		if dir == "/" {
			return room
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
