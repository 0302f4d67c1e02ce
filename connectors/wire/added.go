package wire

import (
	"slices"
	"strings"

	"anabranch.dev/connectors/wire/document"
	"anabranch.dev/operators/event"
)

// Earlier releases knew no utm of a click, no cost of an advertisement, no case of a feedback, no tracking of a
// shipment and no value of a coupon. They applied an event that had such a field in any form, and told the field as
// unknown. That goes on for the forms that can't be used.

// leaveOutUnusable takes those fields out of an event that was just visited. They are its last, so if the first fault
// is in one of them, all others are sound.
func (r *reader) leaveOutUnusable(payload any) {
	switch e := payload.(type) {
	case *event.Click:
		if r.isFaultIn("utm") && (r.kind.name != typePromotionClicked || r.doc.HasMember(r.frame.node, "campaign")) {
			e.UTM = nil
			r.leaveUnread("utm")
		}
	case *event.AdShown:
		isIncomplete := r.code == "" && e.Cost != 0 && !(r.doc.HasMember(r.frame.node, "campaign") && r.doc.HasMember(r.frame.node, "currency"))
		if isIncomplete || r.isFaultIn("cost") || r.isFaultIn("currency") {
			e.Cost = 0
			r.texts = slices.DeleteFunc(r.texts, func(t pendingString) bool { return t.to == &e.Currency })
			r.leaveUnread("cost")
			r.leaveUnread("currency")
		}
	case *event.Campaign:
		if slices.ContainsFunc(couponValueFields, r.isFaultIn) {
			e.DiscountPercent, e.DiscountAmount = 0, 0
			r.texts = slices.DeleteFunc(r.texts, func(t pendingString) bool { return t.to == &e.Currency })
			for _, name := range couponValueFields {
				r.leaveUnread(name)
			}
		}
	case *event.FeedbackGiven:
		if r.isFaultIn("case") {
			r.leaveUnread("case")
		}
	case *event.OrderShipped:
		if r.isFaultIn("carrier") {
			r.leaveUnread("carrier")
			r.String("tracking_number", &e.TrackingNumber) // the fault has ended the visit before it
		}
		if r.isFaultIn("tracking_number") {
			r.leaveUnread("tracking_number")
		}
	}
}

var couponValueFields = []string{"discount_percent", "discount_amount", "currency"}

func (r *reader) isFaultIn(name string) bool {
	return r.code != "" && (r.field == name || strings.HasPrefix(r.field, name+"."))
}

// leaveUnread withdraws the fault, and has a member told as unknown.
func (r *reader) leaveUnread(name string) {
	r.code, r.field, r.hint = "", "", ""
	if i, _ := r.doc.FindMember(r.frame.node, name); i != document.None {
		r.doc.Nodes[i].Read = false
	}
}
