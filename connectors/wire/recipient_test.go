package wire

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
	"anabranch.dev/state/codec"
)

func newSealingDecoder(p *Pseudonymiser, isReady bool) *Decoder {
	d := NewDecoder(p)
	d.SealRecipients([]string{"email", "account"}, func() bool { return isReady })
	return d
}

const (
	beforeCutover = "2026-11-19T09:00:00Z"
	afterCutover  = "2026-11-21T09:00:00Z"
	annsAddress   = `{"type":"email","value":" Ann@Example.org"}`
)

// decodeIdentifiers decodes an event with one list of identifiers. accountPrefix is that of a brand's token.
func decodeIdentifiers(t *testing.T, d *Decoder, typ, at, accountPrefix, identifiers string) (state.Visitable, []event.Identifier) {
	t.Helper()
	fields := map[string]string{"consent.changed": `"purpose":"marketing","granted":true,`}[typ]
	text := fmt.Sprintf(`{"id":"1","source":"s","type":%q,"time":%q,%s"identifiers":[%s]}`, typ, at, fields, identifiers)
	var events []operators.Event
	d.Decode("", &connectors.RawRecord{Value: []byte(text), AccountPrefix: accountPrefix},
		func(e operators.Event) { events = append(events, e) })
	switch e := events[0].Payload.Value.(type) {
	case *event.ConsentChanged:
		return e, e.Identifiers
	case *event.SubjectErased:
		return e, e.Identifiers
	case *event.IdentitySplit:
		return e, e.Identifiers
	}
	t.Fatalf("decode %s: %+v", text, events[0].Reject)
	return nil, nil
}

func sealAddress(t *testing.T, p *Pseudonymiser, at string) event.Recipient {
	t.Helper()
	_, ids := decodeIdentifiers(t, newSealingDecoder(p, true), "consent.changed", at, "", annsAddress)
	return event.Recipient{Type: "email", Sealed: ids[0].Sealed}
}

func encodeWithTypes(t *testing.T, p *Pseudonymiser, payload state.Visitable, types ...string) string {
	t.Helper()
	encoder, err := NewEncoder(EncoderConfig{Cluster: "dev", Privacy: p, RecipientTypes: types})
	if err != nil {
		t.Fatal(err)
	}
	value, err := encoder.Value(&operators.Record{Payload: state.Nested{Value: payload}})
	if err != nil {
		t.Fatal(err)
	}
	return string(value)
}

const shownAddress = `"recipients":[{"type":"email","value":"ann@example.org"}]`

func TestOnlyChosenTypesAreDecrypted(t *testing.T) {
	p, _ := newCouponKeys(t)
	sealed := []event.Recipient{sealAddress(t, p, beforeCutover)}
	for _, payload := range []state.Visitable{
		&event.ActionOffered{Recipients: sealed}, &event.CouponGranted{Recipients: &sealed},
		&event.CouponsBundled{Recipients: sealed}, &event.SegmentChanged{Recipients: &sealed},
		&event.CustomerState{Recipients: sealed},
	} {
		if got := encodeWithTypes(t, p, payload, "email"); !strings.Contains(got, shownAddress) {
			t.Errorf("%T = %s; want %s", payload, got, shownAddress)
		}
		for _, types := range [][]string{nil, {"account"}} {
			if got := encodeWithTypes(t, p, payload, types...); strings.Contains(got, "recipients") {
				t.Errorf("%T with the types %q = %s; want no recipients", payload, types, got)
			}
		}
	}
	relabelled := &event.CustomerState{Recipients: []event.Recipient{{Type: "account", Sealed: sealed[0].Sealed}}}
	if got := encodeWithTypes(t, p, relabelled, "account"); strings.Contains(got, "recipients") {
		t.Errorf("an address under another type = %s; want no recipients", got)
	}
}

func TestRecipientsSurviveARotation(t *testing.T) {
	old, rotated := newCouponKeys(t)
	before, after := sealAddress(t, old, beforeCutover), sealAddress(t, rotated, afterCutover)
	if late := sealAddress(t, rotated, beforeCutover); late != before || after == before {
		t.Errorf("sealed = %v, %v when late, and %v after the cutover; want only the last to differ", before, late, after)
	}
	for _, list := range [][]event.Recipient{{before}, {after}, {before, after}} {
		if got := encodeWithTypes(t, rotated, &event.CustomerState{Recipients: list}, "email"); !strings.Contains(got, shownAddress) {
			t.Errorf("%v = %s; want %s", list, got, shownAddress)
		}
	}
	if got := encodeWithTypes(t, old, &event.CustomerState{Recipients: []event.Recipient{after}}, "email"); strings.Contains(got, "ann") {
		t.Errorf("the old key opens a later value: %s", got)
	}
}

// Import ids are hashes of the JSON, and dead letters and lookups show it.
func TestSealedValueIsStoredButInNoJSON(t *testing.T) {
	p, _ := newCouponKeys(t)
	sealed, ids := decodeIdentifiers(t, newSealingDecoder(p, true), "consent.changed", beforeCutover, "", annsAddress)
	plain, _ := decodeIdentifiers(t, NewDecoder(p), "consent.changed", beforeCutover, "", annsAddress)
	got, err := MarshalJSON(sealed)
	if want, _ := MarshalJSON(plain); err != nil || !bytes.Equal(got, want) {
		t.Errorf("MarshalJSON() = %s, %v; want %s", got, err, want)
	}
	stored, err := codec.New().Append(nil, feature.Recipients, sealed)
	if err != nil || ids[0].Sealed == "" || !bytes.Contains(stored, []byte(ids[0].Sealed)) || bytes.Contains(stored, []byte("xample")) {
		t.Errorf("stored = %q, %v; want the sealed value, and not the address", stored, err)
	}
}

func TestValuesThatAreNotSealed(t *testing.T) {
	p, _ := newCouponKeys(t)
	d := newSealingDecoder(p, true)
	for _, test := range []struct {
		name                            string
		decoder                         *Decoder
		typ, accountPrefix, identifiers string
	}{
		{"by default", NewDecoder(p), "consent.changed", "", annsAddress},
		{"before the upgrade", newSealingDecoder(p, false), "consent.changed", "", annsAddress},
		{"another type", d, "consent.changed", "", `{"type":"loyalty","value":"17"}`},
		{"the sender's own", d, "consent.changed", "", `{"type":"loyalty","value":"17","sealed":"forged"}`},
		{"a brand's token", d, "consent.changed", "halda:", annsAddress + `,{"type":"account","value":"17"}`},
		{"a stated brand", d, "consent.changed", "", `{"type":"account","value":"17","brand":"halda"}`},
		{"too long", d, "consent.changed", "", `{"type":"account","value":"` + strings.Repeat("ab1", 86) + `"}`},
		{"an erasure", d, "subject.erased", "", annsAddress},
		{"a split", d, "identity.split", "", annsAddress + `,{"type":"account","value":"17"}`},
	} {
		_, ids := decodeIdentifiers(t, test.decoder, test.typ, beforeCutover, test.accountPrefix, test.identifiers)
		for _, id := range ids {
			if id.Sealed != "" {
				t.Errorf("%s: the %s is sealed as %q; want no value", test.name, id.Type, id.Sealed)
			}
		}
	}
}

func TestVariantsHaveNoSealedValue(t *testing.T) {
	_, rotated := newCouponKeys(t)
	for _, fields := range []string{
		`"type":"consent.changed","purpose":"marketing","granted":false`,
		`"type":"traits.changed","traits":[{"trait":"size","withdrawn":true}]`,
	} {
		text := fmt.Sprintf(`{"id":"1","source":"s","time":%q,%s,"identifiers":[%s]}`, afterCutover, fields, annsAddress)
		var events []operators.Event
		newSealingDecoder(rotated, true).Decode("", &connectors.RawRecord{Value: []byte(text)},
			func(e operators.Event) { events = append(events, e) })
		if len(events) < 2 {
			t.Fatalf("Decode(%s) = %+v; want an event for each version of the key", text, events)
		}
		for i, e := range events {
			for _, id := range findCustomerIdentifiers(e.Payload.Value) {
				if got, want := id.Sealed != "", i == 0; got != want {
					t.Errorf("%s: event %d has a sealed value = %t; want %t", fields, i, got, want)
				}
			}
		}
	}
}
