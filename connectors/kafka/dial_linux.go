package kafka

import (
	"errors"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

// limitUnacknowledged has the kernel end a connection whose data stays unacknowledged for deadHostAfter. Keep-alive
// probes don't cover that case, because they are sent only on an idle connection.
func limitUnacknowledged(_, _ string, conn syscall.RawConn) error {
	var optionErr error
	err := conn.Control(func(fd uintptr) {
		optionErr = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(deadHostAfter.Milliseconds()))
	})
	if errors.Is(optionErr, unix.ENOPROTOOPT) { // some sandboxes lack the option; the request's timeout applies there
		return err
	}
	return errors.Join(err, os.NewSyscallError("setsockopt", optionErr))
}
