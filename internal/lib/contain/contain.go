// Package contain keeps a panic in a background job, such as a report or a backtest, from stopping the node.
// Use it only for work that changes none of the node's state.
package contain

import (
	"fmt"
	"path"
	"runtime"
	"strings"
)

// Panic runs job, and returns its panic as an error. Each goroutine that job starts needs a call of its own.
func Panic[T any](job func() (T, error)) (_ T, err error) {
	defer func() {
		if fault := recover(); fault != nil {
			err = fmt.Errorf("internal fault: %v (at %s)", fault, locatePanic())
		}
	}()
	return job()
}

// locatePanic returns the file and line that panicked, because a recovered panic prints no stack trace.
func locatePanic() string {
	var callers [16]uintptr
	count := runtime.Callers(3, callers[:]) // skips Callers, locatePanic and the deferred function
	frames := runtime.CallersFrames(callers[:count])
	for {
		frame, hasMore := frames.Next()
		if !hasMore || !strings.HasPrefix(frame.Function, "runtime.") {
			return fmt.Sprintf("%s:%d", path.Base(frame.File), frame.Line)
		}
	}
}
