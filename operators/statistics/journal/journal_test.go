package journal

import (
	"bytes"
	"encoding/hex"
	"math"
	"reflect"
	"slices"
	"testing"

	"anabranch.dev/state/codec"
)

var _ codec.Borrower = (*Page)(nil)

type packedEntry struct {
	Entry Entry
	Lines []Line
}

func packBatch(p packedEntry) *Batch {
	w := Writer{last: lastHead{packed: appendText(nil, appendHead(nil, &p.Entry, p.Entry.Day))}}
	entry, _ := w.packEntry(&p.Entry, p.Lines)
	return &Batch{Packed: entry}
}

func TestSumOfBatchesIsReadAsItWasWritten(t *testing.T) {
	web := Entry{Kind: Decided, Marks: Later | Split, Origin: "web", Day: 20_000, Channel: "own_online", Currency: "EUR"}
	want := []packedEntry{
		{web, []Line{{Location: "depot", Day: 19_999, Brand: "b", Units: 2, Amount: 4_200_000}}},
		{web, []Line{{Day: 20_000, SKU: "mug", Units: 1, IsUnserved: true, Unmet: 1, HadFailed: true, IsAnonymous: true}}},
		{Entry{Kind: Returned, Marks: Imported | Unmatched, Day: -3, Serial: math.MaxUint64, Reason: "dent", ReturnChannel: "own_store"},
			[]Line{{Day: -3}, {SKU: "a\x00b", Category: "c", Style: "s", Units: -1, Amount: math.MinInt64, Discount: math.MaxInt64}}},
		{web, slices.Repeat([]Line{{Day: 20_000, Units: 1}}, 50)}, // the length of its body takes two bytes
	}
	sum, apart := new(Batch), 0
	for _, p := range want {
		sum.Add(packBatch(p))
		apart += len(packBatch(p).Packed)
	}
	page, _ := fillPage(Page{}, sum.Packed)
	var got []packedEntry
	r := NewReader(AllTexts)
	for r.Reset(string(page.Packed)); r.NextEntry(); {
		got = append(got, packedEntry{r.Entry, slices.Clone(r.ReadLines())})
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("entries = %+v; want %+v", got, want)
	}
	if saved, head := apart-len(page.Packed), len(appendHead(nil, &web, web.Day)); saved != head {
		t.Errorf("the page saves %d bytes; want the %d of the repeated head", saved, head)
	}
}

func TestPageIsTheSameHoweverBatchesAreJoined(t *testing.T) {
	var oneByOne Page
	var left []byte
	sum := new(Batch)
	for i := range int64(400) {
		b := packBatch(packedEntry{Entry{Kind: Sold, Origin: "web", Day: i / 3}, []Line{{SKU: "mug", Day: i / 3, Units: i}}})
		sum.Add(b)
		if len(left) == 0 {
			oneByOne, left = fillPage(oneByOne, b.Packed)
		} else {
			left = append(left, b.Packed...)
		}
	}
	page, rest := fillPage(Page{}, sum.Packed)
	if !reflect.DeepEqual(page, oneByOne) || !bytes.Equal(rest, left) || len(rest) == 0 {
		t.Errorf("the sum fills %d bytes and leaves %d; want %d and %d, as one by one", len(page.Packed), len(rest), len(oneByOne.Packed), len(left))
	}
}

// Pages are kept for years, so their format can only grow.
func TestStoredFormat(t *testing.T) {
	sale := packedEntry{Entry{Kind: Sold, Marks: Imported, Origin: "w", Day: 1, Channel: "c", Currency: "E"}, []Line{
		{Location: "d", Day: 2, SKU: "k", Brand: "b", Category: "g", Style: "s", Units: 3, Amount: 4, Discount: 5},
		{Location: "e", Day: 1, SKU: "k", Brand: "b", Category: "g", Style: "s", Units: 3, Amount: 0x405, Discount: 6},
		{Location: "e", Day: 1, Brand: "bb", Units: 1},
	}}
	const (
		head                 = "07" + "02017701630145"
		fullLine             = "01bf" + "06" + "0164016b016201670173" + "08020a"
		plainLine            = "8201030101010101" + "050406" + "656b626773"
		lineWithLastLocation = "c000010000020000" + "6262"
		want                 = head + "2b" + "09" + fullLine + plainLine + lineWithLastLocation
	)
	if got := hex.EncodeToString(packBatch(sale).Packed); got != want {
		t.Errorf("a sale is packed as %s; want %s", got, want)
	}
}

// A stored page may have full lines that the writer would now pack as plain ones.
func TestFullLinesOfOneLocationAreRead(t *testing.T) {
	const line = "003f" + "06" + "0164016b016201670173" + "08"
	page, err := hex.DecodeString("07" + "02017701630145" + "1d" + "01" + line + line)
	if err != nil {
		t.Fatal(err)
	}
	want := slices.Repeat([]Line{{Location: "d", Day: 1, Units: 3, Amount: 4}}, 2)
	r := NewReader(0)
	r.Reset(string(page))
	if !r.NextEntry() {
		t.Fatal("the page has no entry")
	}
	if got := keepTexts(r.ReadLines(), 0); !slices.Equal(got, want) {
		t.Errorf("lines = %+v; want %+v", got, want)
	}
}
