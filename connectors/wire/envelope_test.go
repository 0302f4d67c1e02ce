package wire

import (
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/state"
)

func TestOnlyCloudEventsTakeTheRecordsTime(t *testing.T) {
	for value, want := range map[string]state.Time{structured: 77, counted: 0} {
		e := wiretest.Decode(t, newDecoder(t), connectors.RawRecord{Time: 77, Value: []byte(strings.Replace(value, `"time"`, `"when"`, 1))})
		if e.Time != want || (e.Reject != nil) != (want == 0) {
			t.Errorf("%s without its time = %+v; want time %d", value, e, want)
		}
	}
}
