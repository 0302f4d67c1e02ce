package assembly

import (
	"testing"
	"testing/fstest"
)

func TestSpareMemory(t *testing.T) {
	const v1, v2 = "sys/fs/cgroup/memory/", "sys/fs/cgroup/"
	for name, c := range map[string]struct {
		files map[string]string
		want  int64
	}{
		"no groups": {nil, 8192},
		"no limit":  {map[string]string{"proc/self/cgroup": "0::/a\n", v2 + "a/memory.max": "max\n"}, 8192},
		"a parent's limit": {map[string]string{"proc/self/cgroup": "0::/a/b\n", v2 + "a/b/memory.max": "5000\n",
			v2 + "a/memory.high": "4000\n", v2 + "a/memory.stat": "anon_thp 7\nanon 1000\nfile 2000\n"}, 3000},
		"version 1 in a container": {map[string]string{"proc/self/cgroup": "5:cpu:/x\n4:memory:/docker/x\n0::/\n",
			v1 + "memory.limit_in_bytes": "4000\n", v1 + "memory.stat": "rss 1\ntotal_rss 500\n"}, 3500},
		"above the limit": {map[string]string{"proc/self/cgroup": "0::/\n", v2 + "memory.high": "10\n", v2 + "memory.stat": "anon 20\n"}, 0},
	} {
		root := fstest.MapFS{"proc/meminfo": {Data: []byte("MemTotal:  16 kB\nMemAvailable:   8 kB\n")}}
		for file, text := range c.files {
			root[file] = &fstest.MapFile{Data: []byte(text)}
		}
		if got, known := readSpareMemory(root); got != c.want || !known {
			t.Errorf("readSpareMemory(%s) = %d, %v; want %d", name, got, known, c.want)
		}
	}
	if got, known := readSpareMemory(fstest.MapFS{}); known {
		t.Errorf("readSpareMemory(no /proc) = %d; want it unknown", got)
	}
}

func TestMemoryLimit(t *testing.T) {
	for want, files := range map[int64]map[string]string{
		0: {"proc/self/cgroup": "4:memory:/\n", "sys/fs/cgroup/memory/memory.limit_in_bytes": "9223372036854771712\n"},
		4096: {"proc/self/cgroup": "0::/a/b\n", "sys/fs/cgroup/a/b/memory.max": "max\n", "sys/fs/cgroup/a/memory.max": "4096\n",
			"sys/fs/cgroup/a/memory.stat": "anon 100\n"},
	} {
		root := fstest.MapFS{}
		for name, text := range files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		if got := readMemoryLimit(root); got != want {
			t.Errorf("readMemoryLimit(%v) = %d; want %d", files, got, want)
		}
	}
}
