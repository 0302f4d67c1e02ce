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
