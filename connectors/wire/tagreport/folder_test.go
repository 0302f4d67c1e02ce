package tagreport_test

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const readTime = 1795251600 * state.Second // 2026-11-21T09:00:00Z

func newDecoder() *wire.Decoder { return wire.NewKeylessDecoder(retailwire.Formats()...) }

// describeReads writes a read as tag@antenna:epoch×count and strength, and a reject as its code.
func describeReads(events []operators.Event) string {
	var words []string
	for _, e := range events {
		switch set, ok := e.Payload.Value.(*event.TagsRead); {
		case e.Reject != nil:
			words = append(words, e.Reject.Code)
		case !ok:
			words = append(words, e.Type)
		default:
			words = append(words, strings.TrimRight(set.Reader+"/"+set.Session+"/"+set.Zone, "/"))
			for _, r := range set.Reads {
				words = append(words, fmt.Sprintf("%s@%d:%d×%d %s", r.EPC, r.Antenna, r.Epoch, r.Count, notation.AppendNumber(nil, r.RSSI)))
				if r.Peak != 0 {
					words = append(words, "peak", string(notation.AppendNumber(nil, r.Peak)))
				}
				if r.Gone {
					words = append(words, "gone")
				}
			}
		}
	}
	return strings.NewReplacer(wiretest.SomeTag, "TAG", "179525160", "t").Replace(strings.Join(words, " "))
}

func TestReadersReports(t *testing.T) {
	d := newDecoder()
	for _, c := range wiretest.ReadersReports {
		body := strings.ReplaceAll(c.Body, "TAG", wiretest.SomeTag)
		records := []connectors.RawRecord{{Value: []byte(body)}}
		if packed, ok := wiretest.Pack(t, body); ok {
			records = append(records, wiretest.AsMessagePack(packed))
		}
		for _, r := range records {
			r.Key, r.Time = []byte("key"), readTime
			if events, _ := wiretest.Collect(d, r); describeReads(events) != c.Want {
				t.Errorf("%s %s = %s; want %s", c.Name, r.Headers, describeReads(events), c.Want)
			}
		}
	}
}

// Where only readers send, a message of unknown shape is ignored unless it may hold tags or be an event.
func TestMessagesWithoutTags(t *testing.T) {
	for body, want := range map[string]string{
		`{"type":"BALANCED_PERFORMANCE","data":{"barcodeData":[{"symbology":"GS1_128","decodedBarcode":"01095212340000132177"}]}}`: "ignored",
		`{"type":"BALANCED_PERFORMANCE","timestamp":"2026-11-21T09:00:00Z","data":{}}`:                                             "ignored",
		`{"TagReportData":null,"RFSurveyReportData":null}`:                                                                         "ignored",
		`{"msgType":"heartbeat","ip":"10.0.0.7"}`:                                                                                  "ignored",
		`{"eventType":"batteryLow","data":"17 %"}`:                                                                                 "ignored",
		`[{"type":"SCAN","data":{"barcode":"4711"}},{"epc":"TAG"}]`:                                                                "r TAG@1:0×1 0 ignored",
		`{"status":"ok","seen":[{"code":"TAG"}]}`:                                                                                  "missing_field",
		`{"type":"ObjectEvent","errorDeclaration":{}}`:                                                                             "epcis_invalid",
		`{"type":"barcode","data":"01095212340000132177"}`:                                                                         "ignored",
		`{}`:                             "ignored",
		`{"tags":{"TAG":{"antenna":2}}}`: "missing_field",
		`{"seen":["A17"]}`:               "missing_field",
		`{"antenna":1,"rssi":-50}`:       "missing_field",
		`{"id":"1","type":"count_ended","session":"c-1"}`: "unknown_type",
	} {
		events, _ := wiretest.Collect(newDecoder(), connectors.RawRecord{Value: []byte(strings.ReplaceAll(body, "TAG", wiretest.SomeTag)), Time: readTime,
			Headers: []connectors.Header{{Key: "reader", Value: []byte("r")}}})
		if got := describeReads(events); got != want {
			t.Errorf("%s = %s; want %s", body, got, want)
		}
	}
}

func BenchmarkReadersReports(b *testing.B) {
	for _, c := range []struct{ name, around, read string }{
		{"plain", `{"reader":"r","reads":[%s]}`, `{"epc":"3034257BF7194E400000%04X","antenna":1,"time":"2026-11-21T09:00:01.2Z","rssi_dbm":-61.5}`},
		{"Zebra", `[%s]`, `{"data":{"eventNum":8,"format":"epc","idHex":"3034257bf7194e400000%04x","antenna":3,"peakRssi":-54},"timestamp":"2026-11-21T10:00:02.123+0100","type":"SIMPLE"}`},
		{"R700", `[%s]`, `{"timestamp":"2026-11-21T09:00:03.944189383Z","hostname":"r","eventType":"tagInventory","tagInventoryEvent":{"epc":"MDQle_cZTkAA%04X","antennaPort":2,"peakRssiCdbm":-7350}}`},
		{"tag.read", `[%s]`, `{"id":"1","source":"r","type":"tag.read","time":"2026-11-21T09:00:01.2Z","epc":"3034257BF7194E400000%04X","reader":"r","antenna":1,"rssi_dbm":-61.5}`},
	} {
		b.Run(c.name, func(b *testing.B) {
			reads := make([]string, 100)
			for i := range reads {
				reads[i] = fmt.Sprintf(c.read, i*37%100)
			}
			d, r := newDecoder(), connectors.RawRecord{Key: []byte("r"), Value: fmt.Appendf(nil, c.around, strings.Join(reads, ","))}
			for b.Loop() {
				d.Decode("rfid", &r, func(e operators.Event) {
					if e.Reject != nil {
						b.Fatal(e.Reject)
					}
				})
			}
			b.ReportMetric(float64(b.Elapsed())/float64(b.N*len(reads)), "ns/read")
		})
	}
}

func TestClickWithTagIsNoReport(t *testing.T) {
	click := `{"event":"Product Viewed","messageId":"m1","anonymousId":"a1","timestamp":"2026-11-20T10:00:00Z","tagId":"GTM-1","properties":{"sku":"mug"}}`
	var got []operators.Event
	newDecoder().Decode("clicks", &connectors.RawRecord{Value: []byte(click)}, func(e operators.Event) { got = append(got, e) })
	if len(got) != 1 || got[0].Type != "product.viewed" || got[0].Reject != nil {
		t.Errorf("events = %+v; want one product.viewed", got)
	}
}

func TestAntennaWithoutNumberIsTold(t *testing.T) {
	for members, want := range map[string]string{
		`"antennaName":"back"`: "antennaName", `"antennas":"2,3"`: "antennas", `"location":"other_2"`: "location",
		`"antennaName":"back","antenna":2`: "", `"rssi":-50`: "",
	} {
		var told []string
		r := connectors.RawRecord{Key: []byte("r"), Value: []byte(wiretest.WithMembers(members, `{"epc":"AB"}`)), OnUnknown: func(name string) { told = append(told, name) }}
		if events, _ := wiretest.Collect(newDecoder(), r); len(events) != 1 || events[0].Reject != nil || strings.Join(told, " ") != want {
			t.Errorf("%s gives %s and tells %q; want a read and %q", members, describeReads(events), told, want)
		}
	}
}
