package assembly

import (
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

func TestHugePagesAreAdvisedAndNotTouched(t *testing.T) {
	if _, err := os.Stat("/sys/kernel/mm/transparent_hugepage"); err != nil {
		t.Skip("skipped: the kernel has no transparent huge pages")
	}
	const bytes = 1 << 30
	before := residentBytes()
	UseHugePages(bytes)
	if grown := residentBytes() - before; grown > bytes/4 {
		t.Errorf("UseHugePages(%d) made %d bytes resident; want hardly any", bytes, grown)
	}
	mappings, err := os.ReadFile("/proc/self/smaps")
	if err != nil {
		t.Fatal(err)
	}
	advised := 0
	for _, m := range regexp.MustCompile(`(?s)\nSize: +(\d+) kB.*?VmFlags:([^\n]*)`).FindAllStringSubmatch(string(mappings), -1) {
		if kB, _ := strconv.Atoi(m[1]); strings.Contains(m[2], " hg") {
			advised += kB << 10
		}
	}
	if advised < bytes {
		t.Errorf("UseHugePages(%d) advised %d bytes; want all", bytes, advised)
	}
}
