package restore

import (
	"errors"
	"testing"

	"anabranch.dev/engine/archive"
)

func TestEndNeedsLastSnapshot(t *testing.T) {
	for name, c := range map[string]struct {
		endsInGap  bool
		laterSpans []archive.Span
		want       error
	}{
		"nothing follows":            {},
		"log after a gap":            {endsInGap: true, want: ErrNoLastSnapshot},
		"log of a later incarnation": {laterSpans: []archive.Span{{First: 7, Last: 9}}, want: ErrNoLastSnapshot},
	} {
		first, later := &archive.Timeline{}, &archive.Timeline{Logs: []*archive.Log{{Spans: c.laterSpans}}}
		catalog := &archive.Catalog{Timelines: []*archive.Timeline{first, later},
			Ranges: []*archive.Range{{Timeline: first, To: 100, EndsInGap: c.endsInGap}}}
		if err := CheckEnd(catalog, archive.End); !errors.Is(err, c.want) {
			t.Errorf("%s: CheckEnd = %v; want %v", name, err, c.want)
		}
		if err := CheckEnd(catalog, 100); err != nil {
			t.Errorf("%s: CheckEnd within the range = %v", name, err)
		}
	}
}
