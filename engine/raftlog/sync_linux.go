package raftlog

import (
	"cmp"
	"errors"
	"os"
	"syscall"
)

// syncData makes a file's content durable, with the metadata that is needed to read it. That leaves out the
// time of the last change, which would cost another write.
func syncData(f *os.File) error {
	conn, err := f.SyscallConn()
	if err != nil {
		return err
	}
	var fault error
	err = conn.Control(func(fd uintptr) {
		fault = syscall.Fdatasync(int(fd))
		for errors.Is(fault, syscall.EINTR) {
			fault = syscall.Fdatasync(int(fd))
		}
	})
	return cmp.Or(err, os.NewSyscallError("fdatasync", fault))
}
