package wire

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
)

// listUnknown decodes a record and lists each event's unknown fields, or its code and field.
func listUnknown(t *testing.T, r connectors.RawRecord) string {
	t.Helper()
	var all, fields, told, counted []string
	d := newDecoder(t)
	d.CountUnknownFields(func(_, field string) { counted = append(counted, field) })
	r.OnUnknown = func(field string) { fields, told = append(fields, field), append(told, field) }
	d.Decode("sales", &r, func(e operators.Event) {
		if e.Reject != nil {
			fields = append(fields, "!"+e.Reject.Code, wiretest.FieldOf(e.Reject.Fields, FieldAtFault))
		}
		all, fields = append(all, strings.TrimSpace(strings.Join(fields, " "))), nil
	})
	if !slices.Equal(told, counted) {
		t.Errorf("Decode(%s) told %q and counted %q", r.Value, told, counted)
	}
	return strings.Join(all, "; ")
}

const cloudCount = `{"specversion":"1.0","id":"1","source":"s","type":"stock.counted","time":"2026-11-21T09:00:00Z","subject":"x",`

func TestUnknownFieldsAreTold(t *testing.T) {
	var many, first []string
	for i := range MaxUnknownNames + 5 {
		many, first = append(many, fmt.Sprintf(`"f%d":1`, i)), append(first, fmt.Sprintf("f%d", i))
	}
	for value, want := range map[string]string{
		wiretest.Placed: "",
		wiretest.WithMembers(`"colour":"red","batch":7,"p\u00f6ol":{"a":1},"gone":null,"@type":[]`, counted):                                   "colour batch pöol @type",
		wiretest.WithMembers(`"someone@example.org":1,"+4915112345678":1`, counted):                                                            Hidden,
		wiretest.WithMembers(strings.Join(many, ","), counted):                                                                                 strings.Join(first[:MaxUnknownNames], " ") + " " + MoreNames,
		strings.NewReplacer(`"sku"`, `"gift":true,"sku"`, `"lat"`, `"zip":"1","lat"`, `"value"`, `"hashed":false,"value"`).Replace(orderOf(3)): "customer[].hashed destination.zip lines[].gift",
		strings.Replace(wiretest.Placed, "+86 138 0013 8000", "-", 1):                                                                          "", // an identifier of nobody
		cloudCount + `"pool":"a","data":{"sku":"a","location":"b","quantity":1,"uom":"kg"}}`:                                                   "pool uom",
		cloudCount + `"data":"{\"sku\":\"a\",\"location\":\"b\",\"quantity\":1,\"uom\":\"kg\"}"}`:                                              "uom",
		cloudCount + `"pool":"a","data":{"uom":"kg"}}` + "\n" + counted:                                                                        "!missing_field sku; ",
		counted + "\n" + wiretest.WithMembers(`"a":1`, counted) + "\n" + counted:                                                               "; a; ",
		wiretest.SegmentCall(`"type":"track","event":"Promotion Viewed","x":1,"properties":{"id":"P","y":2}`):                                  "",
		wiretest.SegmentCall(`"type":"track","event":"stock.asked","properties":{"sku":"A"},"anonymousId":"a"`):                                "!missing_field location",
		"2019-11-01 00:00:00 UTC,purchase,1003461,2053013555631882655,phone,xiaomi,489.07,520088904,4d3b30da":                                  "",
		`{"reader":"r","tag_reads":[{"epc":"3034257BF7194E4000001A85","antennaPort":1,"phase":3}],"time":"2026-11-21T09:00:00Z"}`:              "",
	} {
		records := []connectors.RawRecord{{Value: []byte(value)}}
		if packed, ok := wiretest.Pack(t, value); ok && !strings.Contains(value, "}\n{") {
			records = append(records, wiretest.AsMessagePack(packed))
		}
		for _, r := range records {
			// A packed object may have its members in another order.
			if got := listUnknown(t, r); got != want && (len(r.Headers) == 0 || len(strings.Fields(got)) != len(strings.Fields(want))) {
				t.Errorf("unknown fields of %s, %v = %q; want %q", value, r.Headers, got, want)
			}
		}
	}
}

func TestUnknownFieldOfLinesIsNamedOnce(t *testing.T) {
	d := newDecoder(t)
	count := func(value string) float64 {
		r := connectors.RawRecord{Value: []byte(value)}
		return testing.AllocsPerRun(200, func() { d.Decode("sales", &r, func(operators.Event) {}) })
	}
	plain, gifts := count(orderOf(100)), count(strings.ReplaceAll(orderOf(100), `"sku"`, `"gift":true,"sku"`))
	if gifts > plain+50 {
		t.Errorf("%v allocations with an unknown field in each of 100 lines, %v without; want none for each line", gifts, plain)
	}
}

// Some of these share a slot, and the last two are joined to the same text.
func TestRememberedNamesAreThoseShown(t *testing.T) {
	var names shownNames
	for range 2 {
		for _, c := range [][2]string{{"", "a1x"}, {"", "a1x"}, {"", "a2x"}, {"", "a@x"}, {"lines[].", "a1x"}, {"", ""},
			{"1234.", "1234"}, {"", "1234.1234"}} {
			if got, want := names.joinName([]byte(c[0]), []byte(c[1])), c[0]+ShownName(c[1]); got != want {
				t.Errorf("joinName(%q, %q) = %q; want %q", c[0], c[1], got, want)
			}
		}
	}
}
