package connectors

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/state"
)

// Start says where the reading of a topic begins. At most one field is set; without any it begins at the first record.
type Start struct {
	Time    state.Time      // the first record with at least this timestamp
	Offsets map[int32]int64 // by partition; others begin at their first record

	// These two mean something only for the partitions of one moment.
	Latest bool  // their ends
	Offset int64 // the same in each
}

// ParseStart reads earliest, latest, a time in RFC 3339, an offset, or offsets by partition as in 0:120,1:98.
func ParseStart(text string) (Start, error) {
	if text == "" || text == "earliest" || text == "latest" {
		return Start{Latest: text == "latest"}, nil
	}
	if t, err := time.Parse(time.RFC3339, text); err == nil && t.Unix() >= 0 {
		return Start{Time: state.TimeOf(t)}, nil
	}
	if offset, err := strconv.ParseUint(text, 10, 63); err == nil {
		return Start{Offset: int64(offset)}, nil
	}
	offsets := map[int32]int64{}
	for pair := range strings.SplitSeq(text, ",") {
		before, after, _ := strings.Cut(strings.TrimSpace(pair), ":")
		partition, badPartition := strconv.ParseUint(before, 10, 31)
		offset, badOffset := strconv.ParseUint(after, 10, 63)
		if _, twice := offsets[int32(partition)]; badPartition != nil || badOffset != nil || twice {
			return Start{}, fmt.Errorf("%q is not earliest, latest, a time such as 2026-11-21T06:00:00Z, an offset, or one offset per partition such as 0:120,1:98", text)
		}
		offsets[int32(partition)] = int64(offset)
	}
	return Start{Offsets: offsets}, nil
}

// FormatOffsets writes offsets as [ParseStart] reads them.
func FormatOffsets(offsets map[int32]int64) string {
	var pairs []string
	for _, partition := range slices.Sorted(maps.Keys(offsets)) {
		pairs = append(pairs, fmt.Sprintf("%d:%d", partition, offsets[partition]))
	}
	return strings.Join(pairs, ",")
}
