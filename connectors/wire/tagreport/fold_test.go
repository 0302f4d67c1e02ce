package tagreport_test

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

func TestReportEnvelope(t *testing.T) {
	const timed, recorded = `{"hostname":"r","timestamp":"2026-11-21T09:00:00Z","tagData":["AB"]}`, readTime + state.Hour
	for _, c := range []struct {
		body           string
		replay, sameID bool
		want           state.Time
	}{
		{timed, false, true, recorded},
		{timed, true, true, readTime},
		{`{"reader":"r","id":"device","tagData":["AB"]}`, false, false, recorded},
		{`{"reader":"r","id":"1","type":"tags.read","reads":["AB"]}`, false, true, recorded},
		{`{"reader":"r","time":"2026-11-21T09:00:00Z","reads":["AB"]}`, false, true, readTime},
	} {
		d := newDecoder()
		if c.replay {
			d.UseReplayClock()
		}
		e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(c.body), Time: recorded})
		again := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(c.body), Time: recorded + state.Second})
		if e.Time != c.want || e.Payload.Value.(*event.TagsRead).Sent != c.want || (e.ID == again.ID) != c.sameID {
			t.Errorf("%+v = time %v, ids %s and %s", c, e.Time, e.ID, again.ID)
		}
		if back := d.Unmarshal("", wire.MarshalEvent(&e)); !reflect.DeepEqual(back, e) {
			t.Errorf("%s reads back as %+v %+v", wire.MarshalEvent(&e), back, back.Payload.Value)
		}
	}
}

func TestLargeReportIsSplit(t *testing.T) {
	var tags []string
	for i := range 9000 {
		tags = append(tags, fmt.Sprintf(`"%024X"`, i%4500))
	}
	events, _ := wiretest.Collect(newDecoder(), connectors.RawRecord{Value: []byte(`{"id":"a","type":"tags.read","reader":"r","reads":[` + strings.Join(tags, ",") + `]}`)})
	var got []any
	for _, e := range events {
		set := e.Payload.Value.(*event.TagsRead)
		got = append(got, e.ID, len(set.Reads), set.Folded)
	}
	if want := "[a 2000 4000 a#2 2000 4000 a#3 500 1000]"; fmt.Sprint(got) != want {
		t.Errorf("ids, sets and reads = %v; want %s", got, want)
	}
}

func TestRepeatsKeepFirstAndStrongestSignal(t *testing.T) {
	for strengths, want := range map[string]string{
		"-70,-50,-60":  "r AB@1:0×3 -70 peak -50",
		"-60,null,-70": "r AB@1:0×3 -60",
		"null,-70,0":   "r AB@1:0×3 0 peak -70",
	} {
		r := connectors.RawRecord{Key: []byte("r"), Value: []byte(`{"epc":"AB","rssi":[` + strengths + `]}`)}
		if events, _ := wiretest.Collect(newDecoder(), r); describeReads(events) != want {
			t.Errorf("strengths %s give %s; want %s", strengths, describeReads(events), want)
		}
	}
}
