package epc_test

import (
	"encoding/csv"
	"os"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/operators/rfid/epc"
)

// The vectors of the standard's annex E.3 come out of each form as they stand in all
// others, and what must be refused is.
func TestStandardVectors(t *testing.T) {
	rows := vectors(t)
	trips, rejects := 0, 0
	for _, r := range rows {
		scheme, elements, pure, tag, hex, expect := r[0], r[1], r[2], r[3], r[4], r[6]
		if expect != "ok" {
			if c, err := epc.Parse(hex); err == nil {
				t.Errorf("Parse(%s) = %+v; want %s", hex, c, expect)
			}
			rejects++
			continue
		}
		for _, form := range []string{hex, strings.ToLower(hex), tag} {
			c, err := epc.Parse(form)
			if err != nil {
				t.Errorf("%s: Parse(%s): %v", scheme, form, err)
				continue
			}
			if c.PureURI() != pure || c.URI() != tag || !sameBits(c.Hex(), hex) || c.ElementString() != elements {
				t.Errorf("%s: Parse(%s) is\n%s\n%s\n%s\n%s; want\n%s\n%s\n%s\n%s", scheme, form,
					c.PureURI(), c.URI(), c.Hex(), c.ElementString(), pure, tag, hex, elements)
			}
		}
		c, err := epc.Parse(pure)
		if err != nil || c.PureURI() != pure || c.ElementString() != elements {
			t.Errorf("%s: Parse(%s) = %+v, %v", scheme, pure, c, err)
			continue
		}
		if c.Filter = 3; scheme != "GID-96" && c.URI() != tag {
			t.Errorf("%s: %s with filter 3 is %s; want %s", scheme, pure, c.URI(), tag)
		}
		if key := c.Key(); epc.Identify(hex).Key != key || epc.Identify(key).Key != key {
			t.Errorf("%s: keys %+v and %+v; want %s", scheme, epc.Identify(hex), epc.Identify(key), key)
		}
		trips++
	}
	t.Logf("%d round trips, %d rejects", trips, rejects)
	if trips < 21 || rejects < 4 {
		t.Errorf("%d round trips and %d rejects; want at least 21 and 4", trips, rejects)
	}
}

// sameBits compares codes; how many zeros fill up a tag's memory is its own affair.
func sameBits(a, b string) bool { return strings.TrimRight(a, "0") == strings.TrimRight(b, "0") }

func vectors(t *testing.T) [][]string {
	t.Helper()
	f, err := os.Open(dataset.Path(t, "epc-tds/tds-annex-e3-vectors.csv"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows[1:]
}

func TestParse(t *testing.T) {
	for _, c := range []struct {
		name, code, gtin, key string
		item                  bool
	}{
		{"an item", "3034257BF7194E4000001A85", "80614141123458", "(01)80614141123458(21)6789", true},
		{"a case of them", "3054257BF7194E4000001A85", "80614141123458", "(01)80614141123458(21)6789", false},
		{"a pure identity", "urn:epc:id:sgtin:0614141.812345.6789", "80614141123458", "(01)80614141123458(21)6789", true},
		{"a wrong check digit in version 2", "F708061414112345702" + "96", "", "", false},
		{"a serial number with a dot", "urn:epc:id:sgtin:0614141.812345.a.b", "80614141123458", "(01)80614141123458(21)a.b", true},
		{"a parcel", "3174257BF4499602D2000000", "", "(00)106141412345678908", false},
	} {
		code, err := epc.Parse(c.code)
		if c.key == "" {
			if err == nil {
				t.Errorf("%s: Parse(%s) = %+v; want an error", c.name, c.code, code)
			}
			continue
		}
		if err != nil || code.GTIN() != c.gtin || code.Key() != c.key || code.IsItem() != c.item {
			t.Errorf("%s: Parse(%s) = %+v, %v: GTIN %s, key %s, item %v", c.name, c.code, code, err, code.GTIN(), code.Key(), code.IsItem())
		}
	}
}

// Every accepted code survives a round trip.
func FuzzParse(f *testing.F) {
	f.Fuzz(func(t *testing.T, s string) {
		if key := epc.Identify(s).Key; epc.Identify(key).Key != key {
			t.Fatalf("the key of %q is %q, whose key is %q", s, key, epc.Identify(key).Key)
		}
		c, err := epc.Parse(s)
		if err != nil || c.Parts == nil {
			return
		}
		again, err := epc.Parse(c.Hex())
		if err != nil || again.Key() != c.Key() || again.Filter != c.Filter || again.Hex() != c.Hex() {
			t.Fatalf("Parse(%q) = %+v; its %s is %+v, %v", s, c, c.Hex(), again, err)
		}
		for _, uri := range []string{c.URI(), c.PureURI()} {
			if again, err := epc.Parse(uri); err != nil || again.Key() != c.Key() {
				t.Fatalf("Parse(%q) = %+v; its %s is %+v, %v", s, c, uri, again, err)
			}
		}
	})
}
