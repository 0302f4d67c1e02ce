package wire

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire/internal/wiretest"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

const (
	lowerUUID = "e621e1f8-c36c-495a-93fc-0c247a3e6e5f"
	upperUUID = "E621E1F8-C36C-495A-93FC-0C247A3E6E5F"

	split = `"type":"identity.split"`
)

func hashOf(d *Decoder, typ, normal string) string {
	return string(d.privacy.appendHash(nil, typ, normal))
}

func newUpgradedDecoder(t *testing.T) *Decoder {
	d := newDecoder(t)
	d.FollowFoundingLevel(func() int { return feature.Subjects - 1 })
	return d
}

// decodeNamed decodes an event whose identifiers are given as pairs of type and value.
func decodeNamed(t *testing.T, d *Decoder, fields string, pairs ...string) []operators.Event {
	t.Helper()
	var ids []string
	for pair := range slices.Chunk(pairs, 2) {
		ids = append(ids, fmt.Sprintf(`{"type":%q,"value":%q}`, pair[0], pair[1]))
	}
	body := fmt.Sprintf(`{"id":"1","source":"crm",%s,"time":%q,"identifiers":[%s]}`,
		fields, rotation, strings.Join(ids, ","))
	events, _ := wiretest.Collect(d, connectors.RawRecord{Value: []byte(body)})
	if events[0].Reject != nil {
		t.Fatalf("%s is rejected: %+v", body, events[0].Reject)
	}
	return events
}

// listNamed returns the pseudonyms in events about identities, each followed by its brand.
func listNamed(events ...operators.Event) (names []string) {
	for _, e := range events {
		var ids []event.Identifier
		switch p := e.Payload.Value.(type) {
		case *event.SubjectErased:
			ids = p.Identifiers
		case *event.ConsentChanged:
			ids = p.Identifiers
		case *event.IdentityLinked:
			ids = p.Identifiers
		case *event.IdentitySplit:
			ids = p.Identifiers
		}
		for _, id := range ids {
			names = append(names, id.Value+id.Brand)
		}
	}
	return names
}

func TestUUIDsInEitherCase(t *testing.T) {
	d := newUpgradedDecoder(t)
	lower, upper := hashOf(d, "device", lowerUUID), hashOf(d, "device", upperUUID)
	for _, tt := range []struct {
		fields, typed string
		want          []string
	}{
		{grant, lowerUUID, []string{lower, upper, lower}},
		{grant, upperUUID, []string{lower, upper, lower}},
		{erasure, lowerUUID, []string{lower, upper}},
		{erasure, upperUUID, []string{lower, upper}},
		{withdrawal, lowerUUID, []string{lower, upper, lower}},
		{withdrawal, upperUUID, []string{lower, upper}},
	} {
		if got := listNamed(decodeNamed(t, d, tt.fields, "device", tt.typed)...); !slices.Equal(got, tt.want) {
			t.Errorf("%s for %s names %v; want %v", tt.fields, tt.typed, got, tt.want)
		}
	}
	for typed, former := range map[string]string{lowerUUID: upper, upperUUID: upper} {
		ping := wiretest.Decode(t, d, newRecordOf("beacon.ping", `"device":"`+typed+
			`","former_device":"other","rssi_dbm":-60,"beacon":{"uuid":"b"}`)).Payload.Value.(*event.BeaconPing)
		if ping.Device != lower || ping.FormerDevice != former {
			t.Errorf("ping of %s = %+v; want %s, formerly %q", typed, ping, lower, former)
		}
	}
	click := wiretest.Decode(t, d, newRecordOf("cart.viewed",
		`"session":"`+upperUUID+`","customer":[{"type":"cookie","value":"c1"}]`)).Payload.Value.(*event.Click)
	if want := hashOf(d, "session", lowerUUID); click.Session != want {
		t.Errorf("session = %s; want %s", click.Session, want)
	}
}

func TestUUIDsWithoutHyphens(t *testing.T) {
	const token = "E621E1F8C36CF95A03FC0C247A3E6E5F" // it has no UUID's version
	d, typed := newUpgradedDecoder(t), strings.ReplaceAll(upperUUID, "-", "")
	lower, upper := hashOf(d, "account", strings.ToLower(typed)), hashOf(d, "account", typed)
	for value, want := range map[string][]string{typed: {lower, upper, lower},
		strings.ToLower(typed): {lower, upper, lower}, token: {hashOf(d, "account", token)}} {
		if got := listNamed(decodeNamed(t, d, grant, "account", value)...); !slices.Equal(got, want) {
			t.Errorf("%s names %v; want %v", value, got, want)
		}
	}
}

func TestPseudonymsStayUntilTheUpgrade(t *testing.T) {
	d, level := newDecoder(t), feature.Subjects-1
	d.FollowLevel(func() int { return level })
	named := []string{"device", upperUUID, "phone", "+13145550100 x12", "email", "a@site.invalid"}
	want := []string{hashOf(d, "device", upperUUID), hashOf(d, "phone", "+13145550100"), hashOf(d, "email", named[5])}
	if got := listNamed(decodeNamed(t, d, grant, named...)...); !slices.Equal(got, want) {
		t.Errorf("before the upgrade, a grant names %v; want %v", got, want)
	}
	level++
	want = []string{hashOf(d, "device", lowerUUID), hashOf(d, "phone", "+13145550100;ext=12")}
	if got := listNamed(decodeNamed(t, d, grant, named...)[0]); !slices.Equal(got, want) {
		t.Errorf("after the upgrade, a grant names %v; want %v", got, want)
	}
}

func TestBrandOfTheSender(t *testing.T) {
	d := newUpgradedDecoder(t)
	record := newRecordOf("consent.changed", `"purpose":"marketing","granted":true,`+
		`"identifiers":[{"type":"account","brand":"other","value":"`+upperUUID+`"}]`)
	record.OnUnknown = func(field string) { t.Errorf("%s is unknown", field) }
	events, _ := wiretest.Collect(d, record)
	if got, want := listNamed(events...)[0], hashOf(d, "account", lowerUUID)+"other"; got != want {
		t.Errorf("the retailer's grant names %s; want %s", got, want)
	}
	record.AccountPrefix = "Halda:"
	events, _ = wiretest.Collect(d, record)
	lower, upper := hashOf(d, "account", "Halda:"+lowerUUID)+"Halda", hashOf(d, "account", "Halda:"+upperUUID)+"Halda"
	if got, want := listNamed(events...), []string{lower, upper, lower}; !slices.Equal(got, want) {
		t.Errorf("a brand's grant names %v; want %v", got, want)
	}
}

func TestNewClusterHasNoFormerPseudonyms(t *testing.T) {
	d := newDecoder(t)
	d.FollowFoundingLevel(func() int { return feature.Subjects })
	named := []string{"device", upperUUID, "account", lowerUUID, "phone", "+13145550100 x12"}
	if got := decodeNamed(t, d, grant, named...); len(got) != 1 {
		t.Errorf("a grant gives %d events; want 1", len(got))
	}
	for _, fields := range []string{erasure, withdrawal, split} {
		if slices.Contains(listNamed(decodeNamed(t, d, fields, named...)...), hashOf(d, "phone", "+13145550100")) {
			t.Errorf("%s reaches the bare number", fields)
		}
	}
	if got := decodeNamed(t, d, withdrawal, "device", upperUUID, "email", "Ann <ann@example.org>"); len(got) != 1 {
		t.Errorf("a withdrawal gives %d events, each of which makes a customer; want 1", len(got))
	}
}
