package clustercmd

import (
	"fmt"
	"strings"
	"time"

	"anabranch.dev/internal/app/cli/ui"
)

// formatDiagnosis lists the problems, worst first, or says that there are none.
func (s *clusterStatus) formatDiagnosis(now time.Time) string {
	list := append(s.FindProblems(now), s.readerProblems...)
	if len(list) == 0 {
		return fmt.Sprintf("All is well: %d of %d nodes are ready.\n", len(s.Nodes), len(s.Nodes))
	}
	var b strings.Builder
	for i, t := range list {
		ui.Printf(&b, "%d. %s\n   -> %s\n", i+1, t.Message, t.Action)
	}
	return b.String()
}
