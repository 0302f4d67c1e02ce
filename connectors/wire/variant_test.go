package wire

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

const (
	beforeRotation = "2026-11-20T23:59:59Z"
	rotation       = "2026-11-21T00:00:00Z"
	rotatedKey     = testKey + "\nfrom " + rotation + " ff" + testKey + "\n"

	grant      = `"type":"consent.changed","purpose":"marketing","granted":true`
	withdrawal = `"type":"consent.changed","purpose":"marketing","granted":false`
	erasure    = `"type":"subject.erased"`
)

// asFirstRelease makes a decoder give the pseudonyms of release 0.1.0.
func asFirstRelease(d *Decoder) *Decoder {
	d.inputs = map[string]bool{}
	return d
}

// pseudonymsOf decodes an event about phone numbers and lists the pseudonyms that it
// reaches.
func pseudonymsOf(t *testing.T, keyText, region, fields, at string, phones ...string) (values []string) {
	t.Helper()
	key, err := ParseKey(keyText)
	if err != nil {
		t.Fatal(err)
	}
	body := fmt.Sprintf(`{"id":"1","source":"crm",%s,"time":%q,"identifiers":[{"type":"email","value":"none"},{"type":"phone","value":"%s"}]}`,
		fields, at, strings.Join(phones, `"},{"type":"phone","value":"`))
	seen := map[string]bool{}
	d := NewDecoder(newPseudonymiser(Privacy{Key: key, Region: region}))
	if fields == grant {
		d = asFirstRelease(d)
	}
	d.Decode("identities", &connectors.RawRecord{Value: []byte(body)}, func(e operators.Event) {
		var ids []event.Identifier
		most := MaxIdentifiers
		switch p := e.Payload.Value.(type) {
		case *event.SubjectErased:
			ids = p.Identifiers
		case *event.ConsentChanged:
			ids, most = p.Identifiers, len(phones) // more would be linked
		}
		if len(ids) == 0 || len(ids) > most || seen[e.ID] {
			t.Fatalf("event %+v has %d identifiers; want 1 to %d and an id of its own", e, len(ids), most)
		}
		seen[e.ID] = true
		for _, id := range ids {
			values = append(values, id.Value)
		}
	})
	return values
}

func TestKeyVersions(t *testing.T) {
	const phone = "5e884898da28" // came hashed, so it has one spelling
	old := pseudonymsOf(t, testKey, "", erasure, rotation, phone)
	if late := pseudonymsOf(t, rotatedKey, "", grant, beforeRotation, phone); !slices.Equal(late, old) {
		t.Errorf("an event from before the rotation reaches %v; want %v", late, old)
	}
	current := pseudonymsOf(t, rotatedKey, "", grant, rotation, phone)
	if slices.Contains(current, old[0]) {
		t.Errorf("an event since the rotation reaches the old pseudonym")
	}
	for _, fields := range []string{erasure, withdrawal} {
		for at, want := range map[string][]string{rotation: slices.Concat(current, old), beforeRotation: slices.Concat(old, current)} {
			if got := pseudonymsOf(t, rotatedKey, "", fields, at, phone); !slices.Equal(got, want) {
				t.Errorf("%s at %s reaches %v; want %v", fields, at, got, want)
			}
		}
	}
}

func TestErasureReachesNumbersFromBeforeTheRegion(t *testing.T) {
	for _, tt := range []struct {
		region, erased, stored string
		want                   bool
	}{
		{"CN", "+8613800138000", "13800138000", true},
		{"CN", "+8613800138000", "138 0013 8000", true},
		{"CN", "+8613800138000", "138-0013-8000", true},
		{"CN", "+8613800138000", "8613800138000", true},
		{"CN", "+8613800138000", "0086 13800138000", true},
		{"CN", "13800138000", "+86 138 0013 8000", true},
		{"CN", "1380 013 8000", "1380 013 8000", true},
		{"GB", "+442079460000", "020 7946 0000", true},
		{"US", "+12025550123", "(202) 555-0123", true},
		{"CN", "+442079460000", "00442079460000", true},
		{"CN", "+442079460000", "02079460000", false}, // somebody in Guangzhou
		{"", "+442079460018", "0044 20 7946 0018", true},
		{"", "+442079460018", "442079460018", true},
		{"", "00 44 2079 460018", "00 44 2079 460018", true},
		{"", "+8613800138000", "13800138000", false},
	} {
		stored := pseudonymsOf(t, testKey, "", grant, beforeRotation, tt.stored)[0]
		if got := slices.Contains(pseudonymsOf(t, rotatedKey, tt.region, erasure, rotation, tt.erased), stored); got != tt.want {
			t.Errorf("in region %q, erasing %s reaches %s: %v; want %v", tt.region, tt.erased, tt.stored, got, tt.want)
		}
	}
}

// Variants that don't fit into one event are not dropped.
func TestErasureOfManyIdentifiers(t *testing.T) {
	var phones []string
	for i := range MaxIdentifiers - 1 {
		phones = append(phones, fmt.Sprint(13800138000+i))
	}
	erased := pseudonymsOf(t, rotatedKey, "CN", erasure, rotation, phones...)
	for i, stored := range pseudonymsOf(t, testKey, "", grant, beforeRotation, phones...) {
		if !slices.Contains(erased, stored) {
			t.Fatalf("%s is not erased", phones[i])
		}
	}
}

func TestEachPartOfAnErasureNamesTheAccount(t *testing.T) {
	var named []string
	for i := range MaxIdentifiers - 1 {
		named = append(named, "phone", fmt.Sprint(13800138000+i))
	}
	d := newDecoder(t)
	account := hashOf(d, "account", "ann")
	parts := decodeNamed(t, d, erasure, append(named, "account", "ann")...)
	for _, e := range parts {
		if !slices.Contains(listNamed(e), account) || len(parts) < 2 {
			t.Fatalf("one of %d parts names %v; want several parts, each with %s", len(parts), listNamed(e), account)
		}
	}
}
