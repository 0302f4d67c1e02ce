package bench

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	"anabranch.dev/internal/testing/subprocess"
)

// Machine describes the hardware and kernel of a run.
type Machine struct {
	CPU    string `json:"cpu"`
	Cores  int    `json:"cores"`
	Kernel string `json:"kernel"`
}

// ThisMachine describes the machine this process runs on.
func ThisMachine() Machine {
	return Machine{CPU: cpuModel(), Cores: runtime.NumCPU(), Kernel: kernelRelease()}
}

// releaseCommit is set by .ci/release, whose builds have no stamp from Go.
var releaseCommit string

// Commit is the revision that the binary was built from, or "unknown" if none is recorded.
// The working directory is no evidence: a baseline's binary usually runs in a newer checkout.
func Commit() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, s := range info.Settings {
			if s.Key == "vcs.revision" {
				return s.Value
			}
		}
	}
	return cmp.Or(releaseCommit, "unknown")
}

func cpuModel() string {
	text, err := os.ReadFile("/proc/cpuinfo")
	if err != nil {
		return runtime.GOARCH
	}
	for line := range strings.Lines(string(text)) {
		if name, value, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(name) == "model name" {
			return strings.TrimSpace(value)
		}
	}
	return runtime.GOARCH
}

func kernelRelease() string {
	text, err := os.ReadFile("/proc/sys/kernel/osrelease")
	if err != nil {
		return runtime.GOOS
	}
	return strings.TrimSpace(string(text))
}

// loadAverage is the machine's run queue over the last minute, or 0 if it is unknown.
func loadAverage() (load float64) {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return 0
	}
	if _, err := fmt.Sscan(string(text), &load); err != nil {
		return 0
	}
	return load
}

// cpuSeconds is the processor time this process has used, all threads.
func cpuSeconds() float64 { return rusageSeconds(syscall.RUSAGE_SELF) }

// childSeconds is the processor time of the children that have ended.
func childSeconds() float64 { return rusageSeconds(syscall.RUSAGE_CHILDREN) }

func rusageSeconds(who int) float64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(who, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
}

// rssMiB is the resident memory of a process, or 0 if it is unknown.
func rssMiB(pid int) float64 {
	kib, err := subprocess.ResidentKiB(pid)
	if err != nil {
		return 0
	}
	return float64(int(float64(kib)/102.4)) / 10
}

func ownRSS() float64 { return rssMiB(os.Getpid()) }

// MeasureDisk times 4 KiB writes, each with an fdatasync, into a file whose size was set
// beforehand, as a log writes.
func MeasureDisk(dir string) (Fdatasync, error) {
	const rounds, block = 300, 4096
	path := filepath.Join(dir, "fdatasync.probe")
	f, err := os.Create(path)
	if err != nil {
		return Fdatasync{}, err
	}
	defer os.Remove(path)
	defer f.Close()
	buf := make([]byte, block)
	if err := f.Truncate(rounds * block); err != nil {
		return Fdatasync{}, err
	}
	if err := f.Sync(); err != nil {
		return Fdatasync{}, err
	}
	h := newHistogram()
	for i := range int64(rounds) {
		began := time.Now()
		if _, err := f.WriteAt(buf, i*block); err != nil {
			return Fdatasync{}, err
		}
		if err := syncData(f); err != nil {
			return Fdatasync{}, fmt.Errorf("fdatasync %s: %w", path, err)
		}
		recordDuration(h, time.Since(began))
	}
	l := latencyOf(h)
	return Fdatasync{P50: l.P50, P99: l.P99}, nil
}

// Fdatasync is the disk's own time for a write of 4 KiB and an fdatasync.
type Fdatasync struct {
	P50 float64 `json:"p50"`
	P99 float64 `json:"p99"`
}
