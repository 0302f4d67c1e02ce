package assembly

import (
	"errors"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"anabranch.dev/internal/testing/tier"
)

func TestHugePagesAreAdvisedAndNotTouched(t *testing.T) {
	if _, err := os.Stat("/sys/kernel/mm/transparent_hugepage"); err != nil {
		tier.SkipHere(t, "the kernel has no transparent huge pages")
	}
	const bytes = 1 << 30
	before := residentBytes()
	adviseHugePages(bytes)
	if grown := residentBytes() - before; grown > bytes/4 {
		t.Errorf("adviseHugePages(%d) made %d bytes resident; want hardly any", bytes, grown)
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
		t.Errorf("adviseHugePages(%d) advised %d bytes; want all", bytes, advised)
	}
}

func TestFaultingInKeepsTheContent(t *testing.T) {
	piece, err := unix.Mmap(-1, 0, hugePagePiece, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_ANON|unix.MAP_PRIVATE)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(piece)
	if errors.Is(unix.Madvise(piece[:1], unix.MADV_POPULATE_WRITE), unix.EINVAL) {
		tier.SkipHere(t, "the kernel is older than 5.14")
	}
	piece[0] = 7
	if err := faultInPiece(uintptr(unsafe.Pointer(&piece[0]))); err != nil {
		t.Fatal(err)
	}
	pages := make([]byte, hugePagePiece/os.Getpagesize())
	if _, _, errno := unix.Syscall(unix.SYS_MINCORE, uintptr(unsafe.Pointer(&piece[0])), hugePagePiece, uintptr(unsafe.Pointer(&pages[0]))); errno != 0 {
		t.Fatal(errno)
	}
	if missing := slices.Index(pages, 0); missing >= 0 || piece[0] != 7 {
		t.Errorf("first missing page = %d, first byte = %d; want none and 7", missing, piece[0])
	}
}

func TestOnlyTheProgramsWholeReadOnlyPagesAreCollapsed(t *testing.T) {
	const maps = `00402000-00a01000 r-xp 00002000 fe:00 17   /opt/my app
00a01000-00e00000 r--p 00601000 fe:00 17   /opt/my app
00e00000-01400000 rw-p 00a00000 fe:00 17   /opt/my app
7f0000000000-7f0000400000 r-xp 00000000 fe:00 9   /lib/libc.so.6
`
	want := []uintptr{0x600000, 0x800000, 0xc00000}
	if got := listHugePages(maps, "/opt/my app"); !slices.Equal(got, want) {
		t.Errorf("pages = %x; want %x", got, want)
	}
}
