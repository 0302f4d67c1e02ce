package wire

import "testing"

func TestAmbiguousContactsStayAsTyped(t *testing.T) {
	for _, tt := range [][3]string{
		{"phone", "4420794600", ""}, {"phone", "13802345678", ""}, {"phone", "15123456789", ""}, {"phone", "020 7946 0018", ""},
		{"phone", "13802345678", "CN"}, {"phone", "0011 44 20 7946 0018", "AU"},
		{"email", "A <a@example.org>, B <b@example.org>", ""}, {"email", "a@example.org, B <b@example.org>", ""},
		{"loyalty", "00442079460018", ""},
	} {
		if got := respellContact(tt[0], tt[1], tt[2]); got != tt[1] {
			t.Errorf("respellContact(%q) = %q; want no change", tt, got)
		}
	}
}
