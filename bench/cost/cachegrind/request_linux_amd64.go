package cachegrind

import "syscall"

// The requests of valgrind/cachegrind.h.
const (
	requestStart = 'C'<<24 | 'G'<<16
	requestStop  = requestStart + 1
)

// Start begins the count of a run with --instr-at-start=no, which is faster until then.
func Start() { sendRequest(&[6]uint64{requestStart}) }

// Stop ends the count.
func Stop() { sendRequest(&[6]uint64{requestStop}) }

// Dump writes what has been counted so far to the file of another process id, which it returns. The
// tool writes only when a process exits, so this forks one that does so at once.
func Dump() (pid int, err error) {
	if pid = forkAndExit(); pid < 0 {
		return 0, syscall.Errno(-pid)
	}
	_, err = syscall.Wait4(pid, nil, 0, nil)
	return pid, err
}

func sendRequest(words *[6]uint64)

func forkAndExit() int
