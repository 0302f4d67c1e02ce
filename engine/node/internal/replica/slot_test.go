package replica

import (
	"os"
	"slices"
	"testing"
	"time"

	"anabranch.dev/engine/node/internal/nodetest"
)

func TestQuarantineKeepsTheNewest(t *testing.T) {
	cfg := nodetest.NewConfig(t)
	s := NewSet(cfg, nodetest.OpenMember(t, cfg)).Slots()[0]
	var moved []string
	for second := range int64(maxQuarantined + 1) {
		if err := os.Mkdir(s.dir.GroupDir(0), 0o700); err != nil {
			t.Fatal(err)
		}
		dir, err := s.QuarantineFiles(time.Unix(second, 0))
		if err != nil {
			t.Fatal(err)
		}
		moved = append(moved, dir)
	}
	if got, err := s.listQuarantined(); err != nil || !slices.Equal(got, moved[1:]) {
		t.Errorf("listQuarantined() = %v, %v; want %v", got, err, moved[1:])
	}
}
