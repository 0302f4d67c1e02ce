package wire

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state/codec"
)

func TestPseudonym(t *testing.T) {
	p := newDecoder(t).privacy
	one, _ := p.Pseudonym("phone", "+86 138 0013 8000")
	same, _ := p.Pseudonym(" Phone", "13800138000")
	if one != same || len(one) != 32 {
		t.Errorf("pseudonyms of one phone are %q and %q; want one of 32 digits", one, same)
	}
	// HMAC-SHA-256 of "phone", 0, "+8613800138000", computed apart.
	if want := "d481af058531bccca43dda11229939ed"; one != want {
		t.Errorf("Pseudonym(phone) = %q; want %q", one, want)
	}
	if other, _ := p.Pseudonym("loyalty", "+8613800138000"); other == one {
		t.Errorf("a loyalty number has the pseudonym of a phone number")
	}
	for _, value := range []string{"", " ", "-", "null", "NULL ", "N/A", "000-0000", "+00 00", "anonymous", "Guest", "no-reply@shop.example", "０００"} {
		for _, typ := range []string{"phone", "email", "loyalty"} {
			if got, ok := p.Pseudonym(typ, value); ok {
				t.Errorf("Pseudonym(%s, %q) = %q; want blocked", typ, value, got)
			}
		}
	}
	for _, typ := range []string{"", "two words", "9", "a@b", strings.Repeat("x", 33), "ж"} {
		if got, ok := p.Pseudonym(typ, "1"); ok {
			t.Errorf("Pseudonym(%q, 1) = %q; want none", typ, got)
		}
	}
}

func TestBlockedPatterns(t *testing.T) {
	key, err := ParseKey(testKey)
	if err != nil {
		t.Fatal(err)
	}
	p, err := NewPseudonymiser(Privacy{Key: key, Region: "CN", Blocked: []string{"KIOSK-*", "+8610*"}})
	if err != nil {
		t.Fatal(err)
	}
	for value, want := range map[string]bool{"kiosk-7": false, "010 1234 5678": false, "kiosk": true, "anonymous": true} {
		if _, ok := p.Pseudonym("phone", value); ok != want {
			t.Errorf("Pseudonym(phone, %q) passes = %v; want %v", value, ok, want)
		}
	}
	if _, err := NewPseudonymiser(Privacy{Region: "XX", Blocked: []string{"["}}); err == nil ||
		strings.Count(err.Error(), "\n") != 2 || !errors.Is(err, ErrKey) {
		t.Errorf("NewPseudonymiser(three faults) = %v; want all of them", err)
	}
}

// outside is everything that an event can become: log bytes, row bytes, JSON.
func outside(t testing.TB, e operators.Event) []byte {
	t.Helper()
	b, err := codec.New().Append(nil, 1, &e)
	if err != nil {
		t.Fatal(err)
	}
	b = append(b, MarshalEvent(&e)...)
	if e.Payload.Value != nil {
		b = fmt.Append(b, ShownFields(e.Payload.Value))
	}
	return fmt.Append(b, e.Reject)
}

// No raw identifier is in anything that leaves Decode, whether the event is
// fine or refused.
func TestNothingRawLeaves(t *testing.T) {
	d := newDecoder(t)
	secrets := []string{"13800138000", "138 0013 8000", "secret-17850", "tok_secret", "wang.secret@example.com", "Secret Wang", "secret remark"}
	order := `{"id":"1","source":"s","type":"TYPE","time":"2026-11-21T09:00:00Z","order":"1","receipt":"1","document":"1","channel":"social","currency":"CNY","base":"EUR","day":"2026-11-21","location":"l","to":"m","staff":"g-1",
"customer":[{"type":"loyalty","value":"secret-17850"},{"type":"phone","value":"+86 138 0013 8000"},{"type":"phone","value":"13800138000"},{"type":"email","value":"wang.secret@example.com"}],
"own":[{"type":"card","value":"secret-17850"}],"identifiers":[{"type":"card","value":"secret-17850"},{"type":"phone","value":"13800138000"}],
"referrer":[{"type":"email","value":"wang.secret@example.com"}],"payment_token":"tok_secret","device":"secret-17850","session":"tok_secret",
"query":"glasses for wang.secret@example.com","url":"https://shop.example/me?name=secret-17850&utm_source=wang.secret%40example.com&utm_term=secret-17850&utm_campaign=k#tok_secret","sku":"a","quantity":QUANTITY,"line":"1","database":"d","transaction":"1",
"reservation":"r","owner":"web","expires":"2026-11-22T09:00:00Z","supplier_order":"p","arrives":"2026-11-22T09:00:00Z","service":"s",
"epc":"00","reader":"r","antenna":1,"beacon":BEACON,"rssi_dbm":-1,"campaign":"k","cost":1,"code":"c","case":"c","contact":"c","medium":"text","platform":"p",
"purpose":"marketing","granted":true,"available":true,"alert":"d-1","until":"2026-11-22T09:00:00Z","kind":"add","outcome":"bought","text":"secret remark","district":"d","name":"n","reason":"secret remark","remark":"secret remark","name of":"Secret Wang","gift":{"note":"secret remark"},
"lines":[{"line":1,"sku":"a","quantity":QUANTITY,"unit_price":"1.00","engraving":"Secret Wang"}]}`
	for _, k := range kindsByName {
		beacon := `{"uuid":"u"}`
		if k.name == "beacon" {
			beacon = `"b"`
		}
		for _, quantity := range []string{"1", "0", `"Secret Wang"`} {
			value := strings.NewReplacer("TYPE", k.name, "QUANTITY", quantity, "BEACON", beacon).Replace(order)
			if strings.HasPrefix(k.name, "count.") { // its session is a stocktake, not a visitor's
				value = strings.Replace(value, `"session":"tok_secret"`, `"session":"c"`, 1)
			}
			if k.name == "policy.published" { // its service is a section, not a carrier's
				value = strings.Replace(value, `"service":"s"`, `"service":{}`, 1)
			}
			if k.name == "order.intervened" { // its reason is a remark of staff, which is kept like the comment of a policy
				value = strings.Replace(value, `"reason":"secret remark"`, `"reason":"flooded","action":"move","author":"a"`, 1)
			}
			if k.name == "traits.changed" { // a policy has a section of that name
				value = `{"traits":[{"trait":"secret remark","value":"wang.secret@example.com"},{"trait":"phone","value":"138 0013 8000"}],` + value[1:]
			}
			e := wiretest.Decode(t, d, connectors.RawRecord{Value: []byte(value)})
			if e.Reject != nil && quantity == "1" {
				t.Errorf("%s is refused: %+v", k.name, e.Reject)
			}
			got := outside(t, e)
			for _, secret := range secrets {
				if bytes.Contains(bytes.ToLower(got), bytes.ToLower([]byte(secret))) {
					t.Errorf("%s, quantity %s: %q is in %s", k.name, quantity, secret, got)
				}
			}
			if k.name == "order.placed" && quantity == "1" && (e.Reject != nil || len(e.Payload.Value.(*event.OrderPlaced).Customer) != 4) {
				t.Errorf("order = %+v %+v; want four identifiers", e.Payload.Value, e.Reject)
			}
		}
	}
}

// A device is the same person's wherever it is named.
func TestDeviceHasOnePseudonym(t *testing.T) {
	d := newDecoder(t)
	heard := d.Unmarshal("", []byte(ping("-60"))).Payload.Value.(*event.BeaconPing)
	linked := d.Unmarshal("", []byte(link(`{"type":"phone","value":"13800138000"},{"type":"Device","value":" d"}`))).Payload.Value.(*event.IdentityLinked)
	if got := linked.Identifiers[1].Value; heard.Device == "" || got != heard.Device {
		t.Errorf("device is %q in a ping and %q in a link; want the same", heard.Device, got)
	}
}
