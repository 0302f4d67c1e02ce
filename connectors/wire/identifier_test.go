package wire

import (
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/nyaruka/phonenumbers"
)

func TestCanonicalPhoneAgreesWithParsing(t *testing.T) {
	const alphabet = "0011234567899 -"
	random, accepted := rand.New(rand.NewPCG(1, 2)), 0
	for i := range 10_000 {
		value := "+" + strconv.Itoa(i%1000)
		for range 3 + random.IntN(14) {
			value += string(alphabet[random.IntN(len(alphabet))])
		}
		got, ok := canonicalPhone(value)
		if !ok {
			continue
		}
		accepted++
		region := []string{"", "CN", "US", "CA", "GG", "AR", "KZ"}[random.IntN(7)]
		if n, err := phonenumbers.Parse(value, region); err != nil || phonenumbers.Format(n, phonenumbers.E164) != got {
			t.Fatalf("canonicalPhone(%q) = %s; Parse in %q gives %v, %v", value, got, region, n, err)
		}
	}
	if accepted < 3000 {
		t.Errorf("canonicalPhone took %d numbers; want at least 3,000", accepted)
	}
}

func TestNormalise(t *testing.T) {
	for _, c := range []struct{ typ, value, want string }{
		{"phone", "+86 138 0013 8000", "+8613800138000"},
		{"phone", "138-0013-8000", "+8613800138000"},
		{"phone", "００８６ 138 0013 8000", "+8613800138000"},
		{"phone", "tel:+86-138-0013-8000", "+8613800138000"},
		{"phone", "+44 (0)20 7946 0958 ext. 12", "+442079460958"},
		{"phone", "5E884898DA28047151D0E56F8DC6292773603D0D6AABBDD62A11EF721D1542D8", "5e884898da28047151d0e56f8dc6292773603d0d6aabbdd62a11ef721d1542d8"},
		{"email", " Wang.Xiaoming@Example.COM ", "wang.xiaoming@example.com"},
		{"email", "info@Bücher.example", "info@xn--bcher-kva.example"},
		{"email", "info@xn--bcher-kva.example.", "info@xn--bcher-kva.example"},
		{"email", "no address", "no address"},
		{"loyalty", "\t17850\u00a0", "17850"},
		{"wechat_openid", "oX-aB", "oX-aB"},
		{"loyalty", "Cafe\u0301", "Caf\u00e9"},
	} {
		if got := normaliseIdentifier(c.typ, c.value, "CN"); got != c.want {
			t.Errorf("normalise(%q, %q) = %q; want %q", c.typ, c.value, got, c.want)
		}
	}
}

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
