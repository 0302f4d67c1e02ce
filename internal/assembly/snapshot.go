package assembly

import (
	"context"

	"anabranch.dev/connectors"
)

// TakeSnapshot adds the key for the backup's manifest: the engine does not have the
// pseudonym key, and whoever saves backups should not need it.
func (n *Node) TakeSnapshot(ctx context.Context) (connectors.Snapshot, error) {
	s, err := n.Node.TakeSnapshot(ctx)
	if err == nil {
		s.ManifestKey = n.key.BackupKey(s.ID)
	}
	return s, err
}
