//go:build cgo

package assembly

// The kernel may fire this process's timers up to a millisecond late. With Linux's default of 50 µs, the
// runtime's monitor thread interrupts each decision several times. That is a tenth of its latency, and a
// fifth of the processor time at a low rate. In return, an idle process's sleeps take up to a millisecond
// longer, and so may the runtime to hand work from a busy or blocked thread to another.
//
// A thread can set only its own slack, and inherits that of its creator. The monitor starts before
// any Go code runs, so this is a constructor in C. A slack that the parent process has chosen stays.

/*
#include <sys/prctl.h>

__attribute__((constructor)) static void relaxTimers(void) {
	const int linuxDefault = 50 * 1000, relaxed = 1000 * 1000; // nanoseconds
	if (prctl(PR_GET_TIMERSLACK, 0UL, 0UL, 0UL, 0UL) == linuxDefault) {
		prctl(PR_SET_TIMERSLACK, (unsigned long)relaxed, 0UL, 0UL, 0UL); // only speed depends on it
	}
}
*/
import "C"
