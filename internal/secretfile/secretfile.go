// Package secretfile checks the permissions of files that hold keys, passwords or
// tokens. It also reads AWS's credentials files.
package secretfile

import (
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
		what := "others may read it"
		if mode&0o007 == 0 {
			what = "its group may change it"
		}
		return fmt.Errorf("%s has mode %04o: %s; run chmod 600 %s", path, mode, what, path)
	}
	return nil
}
