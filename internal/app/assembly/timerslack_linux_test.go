//go:build cgo

package assembly

import (
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// wantSlackVariable tells a child process which slack it should find, in nanoseconds.
const wantSlackVariable = "ANABRANCH_TEST_TIMER_SLACK"

func TestTimersAreRelaxedUnlessTheParentHasChosen(t *testing.T) {
	runtime.LockOSThread() // for good: the thread ends with the test, and its slack with it
	if want := os.Getenv(wantSlackVariable); want != "" {
		if got, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0); err != nil || strconv.Itoa(got) != want {
			t.Fatalf("timer slack = %d, %v; want %s", got, err, want)
		}
		return
	}
	for inherited, want := range map[time.Duration]time.Duration{50 * time.Microsecond: time.Millisecond, 40 * time.Microsecond: 40 * time.Microsecond} {
		if err := unix.Prctl(unix.PR_SET_TIMERSLACK, uintptr(inherited), 0, 0, 0); err != nil {
			t.Fatal(err)
		}
		child := exec.Command(os.Args[0], "-test.run", "^"+t.Name()+"$")
		child.Env = append(os.Environ(), wantSlackVariable+"="+strconv.Itoa(int(want)))
		if out, err := child.CombinedOutput(); err != nil {
			t.Errorf("process that inherits %v: %v\n%s", inherited, err, out)
		}
	}
}
