package journal

import (
	"math"
	"math/big"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"anabranch.dev/state"
)

// drawLines returns lines on both sides of what a plain line can hold.
func drawLines(t *rapid.T, day int64) []Line {
	text := rapid.SampledFrom([]string{"", "a", "a", "b", "b\x00", strings.Repeat("x", 255), strings.Repeat("x", 256)})
	number := rapid.SampledFrom([]int64{0, 1, 1, 2, 255, 256, -1, 1 << 40, 1<<56 - 1, math.MaxInt64, math.MinInt64})
	rare := rapid.SampledFrom([]int64{0, 0, 0, 0, 0, 0, 0, 1})
	return rapid.SliceOfN(rapid.Custom(func(t *rapid.T) Line {
		return Line{Location: text.Draw(t, "location"), Day: day - rare.Draw(t, "days"),
			SKU: text.Draw(t, "sku"), Brand: text.Draw(t, "brand"), Category: text.Draw(t, "category"), Style: text.Draw(t, "style"),
			Units: number.Draw(t, "units"), Amount: state.Decimal(number.Draw(t, "amount")), Discount: state.Decimal(number.Draw(t, "discount")),
			IsUnserved: rare.Draw(t, "unserved") > 0, Unmet: rare.Draw(t, "unmet"),
			HadFailed: rare.Draw(t, "failed") > 0, IsAnonymous: rare.Draw(t, "anonymous") > 0}
	}), 1, 12).Draw(t, "lines")
}

func readBack(p packedEntry, wanted Texts) []Line {
	r := NewReader(wanted)
	r.Reset(string(packBatch(p).Packed))
	r.NextEntry()
	return r.ReadLines()
}

// keepTexts returns the lines without the other texts.
func keepTexts(lines []Line, wanted Texts) []Line {
	lines = slices.Clone(lines)
	for i := range lines {
		l := &lines[i]
		for text, field := range map[Texts]*string{TextSKU: &l.SKU, TextBrand: &l.Brand, TextCategory: &l.Category, TextStyle: &l.Style} {
			if wanted&text == 0 {
				*field = ""
			}
		}
	}
	return lines
}

func TestReaderGivesTheTextsThatAreWanted(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		sale := packedEntry{Entry{Kind: Sold, Day: 20_000}, drawLines(t, 20_000)}
		for _, wanted := range []Texts{TextSKU, TextBrand, TextCategory, TextStyle, AllTexts} {
			if got, want := keepTexts(readBack(sale, wanted), wanted), keepTexts(sale.Lines, wanted); !slices.Equal(got, want) {
				t.Fatalf("lines with the texts %b = %+v; want %+v", wanted, got, want)
			}
		}
	})
}

// sumByAllElse returns the units, amount and discount for each line that has neither those nor a product.
func sumByAllElse(lines []Line) map[Line][3]string {
	sums := map[Line][3]string{}
	for _, l := range keepTexts(lines, 0) {
		numbers := []int64{l.Units, int64(l.Amount), int64(l.Discount)}
		l.Units, l.Amount, l.Discount = 0, 0, 0
		texts := sums[l]
		for i, n := range numbers {
			sum := big.NewInt(n)
			if before, isKnown := new(big.Int).SetString(texts[i], 10); isKnown {
				sum.Add(sum, before)
			}
			texts[i] = sum.String()
		}
		sums[l] = texts
	}
	return sums
}

func TestJoinedLinesOfASaleHaveTheSameSums(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		sale := packedEntry{Entry{Kind: Sold, Day: 20_000}, drawLines(t, 20_000)}
		for i := range sale.Lines { // or few would be alike
			if rapid.Bool().Draw(t, "is plain") {
				l := &sale.Lines[i]
				*l = Line{Location: "a", Day: 20_000, SKU: "mug", Units: 2, Amount: l.Amount, Discount: l.Discount}
			}
		}
		if got, want := sumByAllElse(readBack(sale, 0)), sumByAllElse(sale.Lines); !reflect.DeepEqual(got, want) {
			t.Fatalf("sums of the joined lines = %v; want %v", got, want)
		}
	})
}

func TestJoinedLinesCountAParcelOnce(t *testing.T) {
	lines := []Line{
		{Location: "depot", Brand: "a", Units: 1, Amount: 4}, {Location: "depot", Brand: "b", Units: 1, Amount: 4},
		{Location: "shop", Brand: "a", Units: 1, Amount: 7},
	}
	for kind, atDepot := range map[Kind]Line{
		Sold:     {Location: "depot", Units: 2, Amount: 8},
		Returned: {Location: "depot", Units: 2, Amount: 8},
		Decided:  {Location: "depot", Units: 2, Amount: 4},
		Rejected: {Location: "depot", Units: 2, Amount: 4},
		Promised: {Location: "depot", Units: 1, Amount: 4},
	} {
		want := []Line{atDepot, {Location: "shop", Units: 1, Amount: 7}}
		if got := readBack(packedEntry{Entry{Kind: kind}, lines}, 0); !slices.Equal(got, want) {
			t.Errorf("joined lines of kind %d = %+v; want %+v", kind, got, want)
		}
	}
}
