package backup

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"anabranch.dev/connectors"
)

// listing is a node that answers with these files.
type listing struct {
	*source
	list []connectors.SnapshotFile
}

func (l listing) DescribeSnapshot(ctx context.Context, id string) (connectors.Snapshot, error) {
	s, err := l.source.DescribeSnapshot(ctx, id)
	s.Parts[1].Files = l.list
	return s, err
}

func TestSaveChecksFileNames(t *testing.T) {
	for _, list := range [][]connectors.SnapshotFile{
		{{Name: "../../outside"}}, {{Name: "../manifest.json"}}, {{Name: "/rooted"}}, {{Name: `a\b`}}, {{Name: "line\nbreak"}},
		{{Name: ".."}}, {{Name: ""}}, {{Name: "twice"}, {Name: "twice"}}, {{Name: "negative", Size: -1}},
	} {
		parent, from := t.TempDir(), listing{newSource(), list}
		_, err := Saving{Dir: filepath.Join(parent, "monday"), From: from}.Save(t.Context())
		left, _ := os.ReadDir(parent)
		if err == nil || len(left) > 0 || len(from.dropped) != 1 {
			t.Errorf("Save of %+v = %v, left %v, dropped %v; want it refused, with nothing left", list, err, left, from.dropped)
		}
	}
}
