package reference

import (
	"strings"
	"testing"
)

func TestSizesAreOrdered(t *testing.T) {
	for _, scale := range []string{
		"3XS|XXS|x-small|S|Medium|l|Extra Large|2XL|XXXL|4XL|5XL",
		"小号|中码|大|加大|加加大",
		"7|7 1/2|8|8,5|9½|10|10.5",
		"EU 38|eu 38⅔|EU39|EU 100",
		"W30 L32|W30 L34|W32 L30",
		"165/84A|170/88A|175/92A",
		"0-3M|3-6M|12-18M",
	} {
		labels := strings.Split(scale, "|")
		for i := 1; i < len(labels); i++ {
			if a, b := parseSize(labels[i-1]), parseSize(labels[i]); !a.isComparable(b) || a.compare(b) >= 0 {
				t.Errorf("%s = %v, %s = %v; want the first to be smaller", labels[i-1], a, labels[i], b)
			}
		}
	}
	for _, pair := range [][2]string{{"M", "42"}, {"EU 42", "US 9"}, {"6M", "2Y"}, {"One size", "M"}, {"x", "S"}, {"", ""}} {
		if parseSize(pair[0]).isComparable(parseSize(pair[1])) {
			t.Errorf("%q and %q can be compared; want that they can't", pair[0], pair[1])
		}
	}
}

func TestSameSize(t *testing.T) {
	for pair, want := range map[[2]string]bool{
		{"M", "medium"}: true, {"XXL", "2XL"}: true, {"42", "42.0"}: true, {"One Size", "one-size"}: true,
		{"M", "L"}: false, {"42", "42.5"}: false, {"EU 42", "US 42"}: false, {"King", "Queen"}: false,
	} {
		if got := isSameSize(pair[0], pair[1]); got != want {
			t.Errorf("isSameSize(%q) = %v; want %v", pair, got, want)
		}
	}
}
