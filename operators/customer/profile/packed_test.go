package profile

import (
	"fmt"
	"strings"
	"testing"

	"anabranch.dev/operators/event"
)

// Rows outlive the build that wrote them, so the layouts that the comments describe must not change.
// The expected bytes are written by hand from those comments.
func TestPackedLayouts(t *testing.T) {
	partial := &PartialProfile{
		Brands: []Brand{{Brand: "b", Affinity: Points{1, 2}, Seen: 3, Looked: 4, Bought: 5, BoughtBefore: 6, Recommended: 7}},
		Newest: 9, Visits: 3, FirstSpent: 4, Spent: 5, Returned: 6, Destination: Destination{7, 8, 9}, FirstRefundDay: 10, FirstRefund: 11,
		First:     event.Touch{Time: 8, Kind: "a", Channel: "b", Location: "c", Campaign: "d"},
		Last:      event.Touch{Time: 7, Kind: "e"},
		Stays:     []StoreVisit{{Location: "a", From: 1, Until: 3, Times: 3, Inferred: true}},
		Days:      []Days{{From: 1, Set: 2}},
		Purchases: []Purchase{{Brand: "b", Day: 1, Last: 2, Units: 3, Spent: 4, Refunded: 5}},
		Weeks: []Week{
			{Week: 1, Seen: 2, Looked: 3, Wanted: 4, Visited: 5, Tried: 6, Recommended: 7, Spent: 8, Refunded: 9},
			{Week: 2, Refunded: 1, Exchanged: 3},
			{Week: 3, Exchanged: 1, ExchangedUnits: 4, ExchangeDays: 5},
		},
		Channels:  []ChannelUse{{Channel: "c", Last: 8}},
		Cases:     []Case{{Case: "d", Asked: 1, Resolved: 2}},
		Anonymous: []AnonymousOrders{{Channel: "a", Location: "b", Day: 1, Orders: 2}},
	}
	const brands = "01 0162 01020304050607"
	goods := &Goods{
		SKUs: []SKU{{SKU: "a", Brand: "b", Category: "c", Last: 1, Viewed: 2, Tried: 3, Favoured: 4, Unfavoured: 5, Bought: 6, LastBought: 7,
			Carted: []CartChange{{Time: 8, Units: 9}}}},
		Categories: []Category{{Category: "c", Affinity: Points{1, 2}, Priced: Points{3, 4}, Prices: Points{5, 6}, Last: 7}},
	}
	fact := &event.Fact{Time: 3, Quantity: 2, Kind: "a", SKU: "b", Brand: "c", Category: "d",
		Items: []event.FactItem{{SKU: "a", Brand: "b", Category: "c", Quantity: 1, Amount: 2}},
		Until: 4, Amount: 5, Score: 6, Ordered: 7, Destination: &event.Destination{Lat: 8, Lon: 9, Region: "p"},
		Source: "a", ID: "b", Channel: "c", Location: "d", Zone: "e", District: "f", Currency: "g", Staff: "h",
		Order: "i", Receipt: "j", Case: "k", Campaign: "l", Medium: "m", Query: "n", Reason: "o"}
	factGoods := fmt.Sprintf("0302%02x 0161 0162 0163 0164 0105  01 0161 0162 0163 0102", fact.CountLines())
	journal := packer(nil).addFact(fact, "\x05")
	ranker := NewRanker(5, 6)
	ranker.AddHistory(&History{Partial: string(partial.pack(nil)), Journal: string(journal)}, nil)

	for _, test := range []struct {
		name string
		got  packer
		want string
	}{
		{"numbers", packer(nil).addNumbers(5, 247, 248, 300, -1), "05 f7 f8f8 f92c01 ffffffffffffffffff"},
		{"lengths", packer(nil).addLength(247).addLength(300), "f7 f82c0100"},
		{"texts", packer(nil).addText("").addText("ab"), "00 026162"},
		{"partial", partial.pack(nil), brands + `
			090102 03040506 070809 0a0b
			0161 0162 0163 0164  0165 00 00 00
			01 0161 01020301
			01 0102
			01 0162 0102030405
			03 010203040506070809  0200000000000000 fffeffffffffffffff 03
			   0300000000000000 ffffffffffffffffff fffeffffffffffffff 0405
			01 0163 01
			01 0164 0102
			01 0161 0162 0102`},
		{"time zone", (&PartialProfile{Newest: 9, Timezone: "a", TimezoneAt: 7}).pack(nil),
			"00 090909 000000000000000000 0000000000000000 00000000000000 0161 02"},
		{"discounts", (&PartialProfile{
			Purchases: []Purchase{{Spent: 1, Refunded: 2, Discounted: 3}},
			Weeks:     []Week{{Spent: 1, Refunded: 1, Exchanged: 4, Discounted: 5}},
		}).pack(nil), `
			00 000000 000000000000000000 0000000000000000 0000
			01 00 000000 fffeffffffffffffff 02 03
			01 00000000000000 fffeffffffffffffff fffeffffffffffffff 04 05
			000000`},
		{"non-stock products", (&PartialProfile{
			Purchases: []Purchase{{Spent: 1, Refunded: 2, NonStockSpent: 3, NonStockUnits: 4}},
			Weeks:     []Week{{Spent: 1, Discounted: 1, NonStockSpent: 5}},
		}).pack(nil), `
			00 000000 000000000000000000 0000000000000000 0000
			01 00 000000 fffeffffffffffffff 02 ffffffffffffffffff 0304
			01 00000000000000 fffeffffffffffffff 00 fffeffffffffffffff 0500
			000000`},
		{"goods", goods.pack(nil), "01 0161 0162 0163 01020304050607 01 0809  01 0163 01020304050607"},
		{"fact", journal, factGoods + `
			2900 04050607 010809
			0161 0162 0163 0164 0165 0166 0167 0168 0169 016a 016b 016c 016d 016e 016f 0170`},
		{"ranker", packer(ranker.Pack()), "05  0a" + brands + "18" + factGoods + "0200  00"},
	} {
		if got, want := fmt.Sprintf("%x", []byte(test.got)), strings.Join(strings.Fields(test.want), ""); got != want {
			t.Errorf("packed %s = %s; want %s", test.name, got, want)
		}
	}
}
