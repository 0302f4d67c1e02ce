package identity

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators/event"
)

// Anchor returns the identifier that an event is routed to: that of the strongest type, then
// of the smallest value. It is nil for an empty list.
func Anchor(ids []event.Identifier) *event.Identifier {
	var best *event.Identifier
	for i := range ids {
		if id := &ids[i]; best == nil || Compare(id, best) < 0 {
			best = id
		}
	}
	return best
}

// AnchorKey returns the key of the [Anchor], or "".
func AnchorKey(ids []event.Identifier) string {
	if a := Anchor(ids); a != nil {
		return event.IdentifierKey(*a)
	}
	return ""
}

// StrongestFirst returns the identifiers in the order of [Compare].
func StrongestFirst(ids []event.Identifier) []event.Identifier {
	if len(ids) == 1 {
		return ids
	}
	ids = slices.Clone(ids)
	slices.SortFunc(ids, func(a, b event.Identifier) int { return Compare(&a, &b) })
	return ids
}

// Compare orders identifiers, the strongest first.
func Compare(a, b *event.Identifier) int {
	if a.Type == b.Type {
		return cmp.Compare(a.Value, b.Value)
	}
	return cmp.Or(cmp.Compare(typeRank(a.Type), typeRank(b.Type)), cmp.Compare(a.Type, b.Type))
}

// typeRank is lowest for the most reliable type.
func typeRank(typ string) int {
	if i := slices.Index(event.IdentifierTypes, typ); i >= 0 {
		return i
	}
	return len(event.IdentifierTypes)
}

// OwnsLink reports whether key a stores the evidence of its link with b. The stronger does,
// because events are routed to it.
func OwnsLink(a, b string) bool {
	return cmp.Or(cmp.Compare(typeRank(TypeOf(a)), typeRank(TypeOf(b))), cmp.Compare(a, b)) < 0
}

// TypeOf is the type in an identifier's key.
func TypeOf(key string) string {
	typ, _, _ := strings.Cut(key, ":")
	return typ
}

// ShortKey abbreviates a key for display: its type and six digits of the pseudonym.
func ShortKey(key string) string {
	typ, value, _ := strings.Cut(key, ":")
	return typ + ":" + value[:min(len(value), 6)]
}

// CustomerID derives an id from a founder's key by a one-way hash. Each erasure gives a new
// id.
func CustomerID(key string, erasures int64) string {
	b := strconv.AppendInt(append(make([]byte, 0, 128), "customer\x00"...), erasures, 10)
	sum := sha256.Sum256(append(append(b, 0), key...))
	return string(hex.AppendEncode(append(b[:0], "c-"...), sum[:12]))
}

// PaymentToken is the identifier type that does not say who a person is.
const PaymentToken = "payment_token"

// NamesPerson reports whether a key tells who somebody is, and not only that they have been here before.
func NamesPerson(key string) bool {
	return !slices.Contains([]string{"cookie", "session", "device", PaymentToken}, TypeOf(key))
}

// BuyerIdentifiers adds the payment token, if any, to a purchase's identifiers.
func BuyerIdentifiers(customer []event.Identifier, token string) []event.Identifier {
	if token == "" || slices.ContainsFunc(customer, func(i event.Identifier) bool { return i.Type == PaymentToken && i.Value == token }) {
		return customer
	}
	return append(slices.Clip(customer), event.Identifier{Type: PaymentToken, Value: token})
}

// hashName returns a short row key for some texts of any length.
func hashName(parts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(parts, "\x00")))
	return hex.EncodeToString(sum[:12])
}
