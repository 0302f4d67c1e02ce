package profile

import (
	"cmp"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

const (
	// remarkAge is for how long a remark that names no order is taken to be about a contact's.
	remarkAge = 14 * state.Day
	// No limit: an alert names only a few goods, and a contact that is about another can name its SKU.
	maxComplaintSKUs = 8
)

// NeedsComplaint reports whether a fact is a service contact whose goods are worth looking for.
func NeedsComplaint(f *event.Fact) bool {
	return f.Kind == event.FactServiceContacted && (f.Order != "" || f.Case != "")
}

// FindComplaint finds the goods of a service contact in the customer's timeline, which has the newest fact first.
// They are the SKU that the customer has complained of, or else what they have got of the order. It returns nil without any.
//
// A contact's own SKU is the one that is wanted, and needs no complaint, unless the customer has it and it does not fit.
func FindComplaint(timeline []event.Fact, contact *event.Fact) *event.Complaint {
	order, sku, size := contact.Order, contact.SKU, readSize(contact.Reason)
	for i := range timeline {
		if f := &timeline[i]; isRemarkOn(f, contact, order) {
			order, sku, size = cmp.Or(order, f.Order), cmp.Or(sku, f.SKU), cmp.Or(size, readSize(f.Reason))
		}
	}
	// Not every shop reports its shipments, so whoever complains is taken to have the goods.
	goods := listKeptGoods(timeline, order, isComplaint(contact))
	switch {
	case contact.SKU != "" && (size == 0 || !slices.Contains(goods, sku)):
		return nil
	case sku != "" && (len(goods) == 0 || slices.Contains(goods, sku)):
		goods = []string{sku}
	case sku != "": // the remark was about something else
		size = readSize(contact.Reason)
	case len(goods) == 0:
		return nil
	}
	return &event.Complaint{SKUs: goods[:min(len(goods), maxComplaintSKUs)], Size: size}
}

// isRemarkOn reports whether the customer has said something in f about the matter of a contact.
func isRemarkOn(f, contact *event.Fact, order string) bool {
	switch {
	case contact.SKU != "" && f.SKU != "" && f.SKU != contact.SKU:
		return false
	case f.Kind == event.FactServiceContacted:
		return f.Case != "" && f.Case == contact.Case
	case f.Kind != "social.posted" && f.Kind != "feedback.given", !isComplaint(f):
		return false
	case f.Order != "" && order != "":
		return f.Order == order
	}
	return f.Time > contact.Time-remarkAge
}

func isComplaint(f *event.Fact) bool {
	return strings.HasPrefix(strings.ToLower(f.Reason), "complaint") || readSize(f.Reason) != 0
}

// readSize returns the [event.Complaint.Size] of a fact's reason, which may begin with its kind.
func readSize(reason string) int64 {
	code := strings.ToLower(reason[strings.LastIndexByte(reason, ':')+1:])
	words := strings.FieldsFunc(code, func(r rune) bool { return r == ' ' || r == '-' || r == '_' })
	switch strings.Join(words, "_") {
	case "too_small", "too_tight", "too_short":
		return 1
	case "too_large", "too_big", "too_long":
		return -1
	}
	return 0
}

// listKeptGoods returns the SKUs of an order or receipt that were neither cancelled nor returned, the dearest first.
func listKeptGoods(timeline []event.Fact, order string, withUnshipped bool) (skus []string) {
	type tally struct {
		ordered, handed, returned int64
		amount                    state.Decimal
	}
	tallies := map[string]tally{}
	for i := range timeline {
		f := &timeline[i]
		if order == "" || cmp.Or(f.Order, f.Receipt) != order {
			continue
		}
		for item := range f.Goods {
			t, isListed := tallies[item.SKU]
			if !isListed {
				skus = append(skus, item.SKU)
			}
			switch units := saturatingAbs(item.Quantity); f.Kind {
			case "order.placed":
				t.ordered += units
			case "order.cancelled":
				t.ordered -= units
			case event.FactShipped, "sale.completed":
				t.handed += units
			case "return.received":
				t.returned += units
			}
			t.amount = cmp.Or(item.Amount, t.amount) // the oldest is that of the purchase
			tallies[item.SKU] = t
		}
	}
	skus = slices.DeleteFunc(skus, func(sku string) bool {
		t := tallies[sku]
		isKept := t.handed > t.returned || withUnshipped && t.ordered > t.returned
		return !isKept || sku == "" || t.amount < 0
	})
	slices.SortFunc(skus, func(a, b string) int {
		return cmp.Or(cmp.Compare(tallies[b].amount, tallies[a].amount), cmp.Compare(a, b))
	})
	return skus
}
