package stored

import (
	"errors"
	"io"
	"os"
)

type syncedFile interface {
	io.WriteCloser
	Sync() error
}

// WriteFile writes data to a file, creating it if needed, and syncs the file but not its directory.
// open is [os.OpenFile], or faultdisk.OpenFile for a file that is subject to injected faults.
// ifExists is [os.O_TRUNC], [os.O_APPEND] or [os.O_EXCL].
func WriteFile[F syncedFile](
	open func(string, int, os.FileMode) (F, error), path string, data []byte, ifExists int, perm os.FileMode,
) error {
	f, err := open(path, os.O_WRONLY|os.O_CREATE|ifExists, perm)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}
