package wire

import (
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/operators/rfid"
)

// speller writes a record. One seed draws what it says, another how it is spelled; without the
// second, the spelling is the standard one.
type speller struct{ what, how *rand.Rand }

func (s speller) pick(forms ...string) string {
	if s.how == nil {
		return forms[0]
	}
	return forms[s.how.IntN(len(forms))]
}

func (s speller) pad(text string) string {
	blanks := []string{"", "", " ", "\t", "\r\n", "\u00a0", "\u200b", "\ufeff", "\u3000"}
	return string(document.AppendQuoted(nil, s.pick(blanks...)+text+s.pick(blanks...)))
}

func (s speller) spellKey() string { return s.pad(fmt.Sprintf("00%d é", s.what.IntN(1000))) }

func (s speller) spellTime() string {
	ms := 1_700_000_000_000 + s.what.Int64N(1e8)*1000 + s.what.Int64N(2)*s.what.Int64N(1000)
	t := time.UnixMilli(ms).In(time.FixedZone("ABC", (s.what.IntN(24)-11)*3600))
	layout := `"2006-01-02` + s.pick("T", " ") + "15:04:05" + s.pick(".999", ".000000000", ",000") +
		s.pick("Z07:00", "-0700", "-07", " -0700", " -0700 MST") + `"`
	return s.pick(t.UTC().Format(layout), t.Format(layout), strings.ToLower(t.UTC().Format(layout)),
		fmt.Sprint(ms), fmt.Sprintf(`"%d"`, ms), fmt.Sprint(ms*1000), fmt.Sprint(ms*1e6), fmt.Sprint(float64(ms)/1000), strings.TrimSuffix(fmt.Sprintf("%.3f", float64(ms)/1000), ".000"))
}

func (s speller) spellInteger() string {
	return fmt.Sprintf(s.pick("%.0f", "%.1f", "%e", "%E", "%.0f00e-2"), float64(1+s.what.IntN(999)))
}

func (s speller) spellMoney() string {
	return fmt.Sprintf(s.pick(`"%.2f"`, "%v", "%.17g", "%.30f", `"%.15f"`, "%E"), float64(1+s.what.IntN(99999))/100)
}

func (s speller) spellHex(digits string) string {
	var pairs []string
	for pair := range slices.Chunk([]byte(s.pick(digits, strings.ToUpper(digits))), 2) {
		pairs = append(pairs, string(pair))
	}
	return s.pick("", "0x", "0X") + strings.Join(pairs, s.pick("", " ", "-", ":"))
}

func (s speller) spellTag() string {
	serial := s.what.Uint32()
	digits := fmt.Sprintf("3034257bf4001940%08x", serial)
	raw, _ := hex.DecodeString(digits)
	return s.pad(s.pick(s.spellHex(digits), base64.StdEncoding.EncodeToString(raw), base64.URLEncoding.EncodeToString(raw), "urn:epc:raw:96.x"+digits,
		fmt.Sprintf(s.pick("urn:epc:id:sgtin:0614141.000101.%d", "URN:EPC:TAG:SGTIN-96:1.0614141.000101.%d", "(01)00614141001019(21)%d"), serial),
		fmt.Sprintf(s.pick("https://id.gs1.org/01/00614141001019/21/%d", "http://example.org/p/01/614141001019/10/L1/21/%d?17=270101"), serial)))
}

func (s speller) spellUUID() string {
	id := fmt.Sprintf("%08x-4fa2-4e98-8024-bc5b71e0893e", s.what.Uint32())
	return s.pick(id, strings.ToUpper(id), "{"+id+"}", s.spellHex(strings.ReplaceAll(id, "-", "")))
}

func (s speller) spellContacts() string {
	number := fmt.Sprintf([]string{"44 20 7946 0%03d", "86 138 0013 8%03d", "1 202 555 0%03d", "33 6 39 98 0%03d"}[s.what.IntN(4)], s.what.IntN(1000))
	phone := s.pick("", " ", "\u202a") + s.pick("+", "00", "00 ", "", "tel:+") + strings.ReplaceAll(number, " ", s.pick("", " ", "-", ".", "\u00a0", "\u2011", "\u200e")) + s.pick("", "\u202c")
	address := fmt.Sprintf(s.pick("o'ne+%d@example.org", "O'Ne+%d@Example.ORG"), s.what.IntN(1000))
	email := fmt.Sprintf(s.pick("%s", "Some One <%s>", `"One, Some" <%s>`, "One, Some<%s>", "<%s>", "mailto:%s", "%s (Some One)", "%[1]s <%[1]s>", "\u200b%s "), address)
	return fmt.Sprintf(`[{"type":"phone","value":%q},{"type":"email","value":%q}]`, phone, email)
}

func (s speller) spellPayload() (eventType, fields string) {
	switch s.what.IntN(5) {
	case 0:
		return "tag.read", fmt.Sprintf(`"epc":%s,"reader":%s,"antenna":%s,"first_seen":%s`, s.spellTag(), s.spellKey(), s.spellInteger(), s.spellTime())
	case 1:
		return "beacon.ping", fmt.Sprintf(`"device":"d","rssi_dbm":-60,"beacon":{"uuid":%s,"major":%s}`, s.pad(s.spellUUID()), s.spellInteger())
	case 2:
		return "beacon.ping", fmt.Sprintf(`"device":"d","rssi_dbm":-60,"beacon":{"namespace":%q,"instance":%q}`, s.spellHex("edd1ebeac04e5defa017"), s.spellHex("0bdb87539b67"))
	case 3:
		return "beacon", `"beacon":` + s.pad(s.spellUUID()+"/1/7")
	}
	return "order.placed", fmt.Sprintf(`"order":%s,"channel":%s,"currency":%s,"customer":%s,"lines":[{"line":1,"sku":%s,"quantity":%s,"unit_price":%s}]`,
		s.spellKey(), s.pad("social"), s.pad("EUR"), s.spellContacts(), s.spellKey(), s.spellInteger(), s.spellMoney())
}

func (s speller) spellRecord(t *testing.T) (r connectors.RawRecord) {
	events := make([]string, 1+s.what.IntN(3))
	for i := range events {
		typ, fields := s.spellPayload()
		at, data := s.spellTime(), []byte("{"+fields+"}")
		cloud := `"specversion":"1.0",` + s.pick(`"data":`+string(data), `"data":`+string(document.AppendQuoted(nil, string(data))), `"data_base64":"`+base64.StdEncoding.EncodeToString(data)+`"`)
		events[i] = fmt.Sprintf(`{"id":"%d","source":"s","type":%q,"time":%s,%s}`, i, typ, at, s.pick(fields, cloud))
		if ce := s.pick("", "", "ce_", "Ce-"); ce != "" && len(events) == 1 {
			r.Headers = []connectors.Header{header(ce+"specversion", "1.0"), header(ce+"id", "0"), header(ce+"source", "s"), header(ce+"type", typ), header(ce+"time", strings.Trim(at, `"`))}
			events[0] = `{"id":7,"source":"other","type":"other","time":"noon",` + fields + "}"
		}
	}
	text := strings.Join(events, s.pick("\n", "\r\n", "\n\n")) + s.pick("", "\n")
	if list := "[" + strings.Join(events, s.pick(",", ",\n ")) + "]"; r.Headers == nil {
		text = s.pick(text, list, `{"batch":`+list+`}`)
	}
	marked := s.pick("", byteOrderMark) + text
	text = s.pick(marked, asUTF16(t, marked, true), asUTF16(t, marked, false), "\x00\x00\x00\x00\x11"+text)
	if s.pick("", "", "", "", "", "gzip") != "" {
		text = asGzip(t, text)
	}
	r.Value = []byte(text)
	r.Headers = append(r.Headers, header("content-type", s.pick("", `"application/json"`, "Application/JSON; charset=utf-8", "text/plain", "application/x-ndjson")))
	return r
}

// meaningOf prints a record's events as the operators understand them.
func meaningOf(t *testing.T, d *Decoder, r connectors.RawRecord) (lines []string) {
	d.Decode("", &r, func(e operators.Event) {
		switch p := e.Payload.Value.(type) {
		case nil:
			t.Fatalf("%q is refused: %s %v", r.Value, e.Reject.Code, e.Reject.Fields)
		case *event.TagRead:
			p.EPC = rfid.TagKey(p)
		case *event.BeaconPing:
			p.Beacon = event.BeaconSignal{UUID: reference.SignalRow(&p.Beacon)}
		case *event.Beacon:
			p.Beacon = reference.BeaconRow(p.Beacon)
		}
		if !connectors.IsVariant(&e) {
			lines = append(lines, string(MarshalEvent(&e)))
		}
	})
	return lines
}

func TestSpellingsMeanTheSame(t *testing.T) {
	d := newDecoder(t)
	for seed := range uint64(1500) {
		d.privacy.region = []string{"", "GB", "US"}[seed%3]
		want := meaningOf(t, d, speller{what: rand.New(rand.NewPCG(seed, 1))}.spellRecord(t))
		r := speller{rand.New(rand.NewPCG(seed, 1)), rand.New(rand.NewPCG(seed, 2))}.spellRecord(t)
		if got := meaningOf(t, d, r); len(got) == 0 || !slices.Equal(got, want) {
			t.Fatalf("seed %d: %q =\n%s\nwant\n%s", seed, r.Value, got, want)
		}
	}
}

func tagRead(epc string) string {
	return `{"id":"1","source":"s","type":"tag.read","time":"2026-11-21T09:00:00Z","reader":"r","antenna":1,"epc":"` + epc + `"}`
}

func TestStoredKeysStayReachable(t *testing.T) {
	d := newDecoder(t)
	d.KeepKeysIf(func() bool { return true })
	for key, want := range map[string]string{
		"product/shirt ": `"shirt "`, "product/1E+05": `"1E+05"`, "beacon/f7826da64fa24e988024bc5b71e0893e/1/7": "f7826da64fa2",
	} {
		e := wiretest.Decode(t, d, connectors.RawRecord{Key: []byte(key), Time: 1})
		if got, err := MarshalJSON(e.Payload.Value); err != nil || !strings.Contains(string(got), want) {
			t.Errorf("deletion of %q = %s, %+v; want %s", key, got, e.Reject, want)
		}
	}
}

func TestNamesHaveComposedAccents(t *testing.T) {
	e := wiretest.Decode(t, newDecoder(t), connectors.RawRecord{Value: []byte(
		`{"id":"1","source":"s","type":"location","time":"2026-11-21T09:00:00Z","location":"Ko\u0308ln "}`)})
	if got, err := MarshalJSON(e.Payload.Value); err != nil || !strings.Contains(string(got), "\"K\u00f6ln\"") {
		t.Errorf("location = %+q, %+v; want one character for the umlaut", got, e.Reject)
	}
}
