// Package secretfile creates files that hold keys, passwords or tokens, and checks their
// permissions. It also reads AWS's credentials files.
package secretfile

import (
	"errors"
	"fmt"
	"os"
)

// forbiddenModes leaves out reading by the group: secrets mounted by an orchestrator
// belong to root and are read through the process's group.
const forbiddenModes = 0o037

// Check refuses a file that everybody may read, or that its group may change.
func Check(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	info, err := f.Stat()
	_ = f.Close() // nothing was written
	if err != nil {
		return err
	}
	if mode := info.Mode().Perm(); mode&forbiddenModes != 0 {
		what := "other users can read the file"
		if mode&0o007 == 0 {
			what = "group members can change the file"
		}
		return fmt.Errorf("%s has mode %04o: %s; run chmod 600 %s", path, mode, what, path)
	}
	return nil
}

// Create writes and syncs a file that only its owner may read. It fails if the file exists. It removes a file
// that it could not complete, so that the caller can retry.
func Create(path string, content []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}
