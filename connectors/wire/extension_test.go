package wire

import (
	"slices"
	"strings"
	"testing"
)

func TestExtensionNotations(t *testing.T) {
	const notations = " ext. 1234|x1234| X 1234|#1234|;ext=1234|,1234|,,1234#|-1234| 1234|转1234| 分机号：１２３４|" +
		" (ext 1234)|[1234]| / x1234| доб. 1234|_1234| PIN 1234"
	d := newDecoder(t)
	for number, e164 := range map[string]string{"+1 314-555-0100": "+13145550100", "13800138000": "+8613800138000"} {
		bare, want := hashOf(d, "phone", e164), hashOf(d, "phone", e164+";ext=1234")
		for notation := range strings.SplitSeq(notations, "|") {
			for _, fields := range []string{grant, erasure} {
				got := listNamed(decodeNamed(t, d, fields, "phone", number+notation)...)
				if got[0] != want || slices.Contains(got, bare) {
					t.Errorf("%s for %q names %v; want %s and not %s", fields, number+notation, got, want, bare)
				}
			}
		}
	}
	for _, typed := range []string{"+49 30 1234567-1234", "0086 138 0013 8000", "011 44 20 7946 0018", "1-800-FLOWERS"} {
		for _, region := range []string{"", "US", "CN"} {
			if _, got := splitExtension(typed, region); got != "" {
				t.Errorf("splitExtension(%q, %q) = %q; want none", typed, region, got)
			}
		}
	}
}

func TestWhatIsStoredForAnExtensionIsReached(t *testing.T) {
	d := newUpgradedDecoder(t)
	for _, tt := range []struct{ fields, typed, stored string }{
		{withdrawal, "+1 314-555-0100 x12", "+13145550100"},
		{erasure, "+1 314-555-0100 x12", "+13145550100"},
		{split, "+1 314-555-0100 x12", "+13145550100"},
		{grant, "13800138000-1234", "+86138001380001234"},
		{erasure, "13800138000-1234", "+86138001380001234"},
	} {
		got := listNamed(decodeNamed(t, d, tt.fields, "account", "ann", "phone", tt.typed)...)
		if !slices.Contains(got, hashOf(d, "phone", tt.stored)) {
			t.Errorf("%s for %q does not reach %s", tt.fields, tt.typed, tt.stored)
		}
	}
}
