package assembly

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"anabranch.dev/engine/node"
	"anabranch.dev/engine/raftlog"
)

// partialName is where a restore or recovery builds the node. Until it is renamed, it also
// marks the directory as not new.
const partialName = "node" + node.PartialSuffix

// checkPartial keeps an empty cluster from starting where a restore or recovery was
// interrupted.
func (d *DataDir) checkPartial() error {
	partial := filepath.Join(d.Path, partialName)
	switch files, err := os.ReadDir(d.NodeDir(0)); {
	case len(files) > 0: // a recovery had replaced nothing yet; remove its copy, which erasures would miss
		return os.RemoveAll(partial)
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return err
	case d.cfg.Restoring:
		return raftlog.MakeDir(partial)
	}
	if _, err := os.Stat(partial); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	before, err := fs.Glob(os.DirFS(d.Path), "node.before-incarnation-*")
	if err != nil {
		return err
	}
	if len(before) > 0 {
		return fmt.Errorf("a recovery or a restore did not finish: either rename the newest of the directories %v to "+
			"'node' and run 'anabranch cluster recover' again, or run 'anabranch snapshot restore'", before)
	}
	return errors.New("a restore did not finish: run 'anabranch snapshot restore' again, or empty the directory to begin without data")
}
