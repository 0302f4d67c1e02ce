package identity

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
)

// What is for a person goes from his identifier to the home where he is kept. When he
// moves, his old home passes on what still comes there, on the way that he has gone
// himself, move by move, so that nothing overtakes him, nor anything else that went this
// way: not even if he is back. It also tells the identifier. That then
// sends a last message the old way, to be answered by whoever keeps him, and holds
// back what comes until the answer is there: so nothing on the new way overtakes
// anything on the old one either.

// send tells the home something of this identifier.
func (d *desk) send(m *event.MemberTold) {
	m.Identifier = d.c.Key()
	if d.place.Following {
		d.place.Waiting++
		d.o.waiting.Put(d.c, fmt.Sprintf("%016d", d.place.Waiting), m)
		return
	}
	d.deliver(m)
}

func (d *desk) deliver(m *event.MemberTold) {
	m.Move = d.place.Move
	if d.place.Home == "" {
		d.place.Home = d.c.Key()
		m.Name = CustomerID(d.c.Key(), d.place.Erasures)
	}
	d.o.Member.Emit(d.c, d.place.Home, m)
	if m.Leave != "" { // what comes next begins anew, once he has left
		d.place.Following = true
	}
}

// placed hears from a home.
func (o *Operator) placed(c operators.Context, e *event.MemberPlaced) error {
	d := o.open(c)
	switch {
	case !e.Left:
		d.found(e)
	case e.Move <= d.place.Move:
		d.clear(e.Home, e.Move)
	case e.Home == d.place.Home && !d.place.Following:
		o.following.Set(c, "", c.LogTime())
	default:
		o.traces.Set(c, e.Home, Trace{Move: e.Move})
	}
	return d.close()
}

// clear tells a home that nothing comes there any more for who left it with a move.
func (d *desk) clear(home string, move int64) {
	d.o.Member.Emit(d.c, home, &event.MemberTold{Identifier: d.c.Key(), Cleared: move})
}

// follow asks where the person is. It is a timer's call, because what waits for the
// answer may make him move again, and causes may not form long chains.
func (o *Operator) follow(c operators.Context, _ string) error {
	d := o.open(c)
	if !d.place.Following && d.place.Home != "" {
		d.send(&event.MemberTold{Follow: true})
		d.place.Following = true
	}
	return d.close()
}

// found sends what has waited to where the person is. Whatever went there before has
// arrived, so that the homes that he had left by then may forget him.
func (d *desk) found(e *event.MemberPlaced) {
	d.place.Home, d.place.Move, d.place.Following = e.Home, e.Move, false
	if e.Home == "" && d.place.Erased != 0 {
		d.partErased()
	}
	for _, row := range rowsOf(d.c, d.o.waiting) {
		if d.place.Following {
			break
		}
		m, _ := d.o.waiting.Get(d.c, row)
		d.o.waiting.Delete(d.c, row)
		d.deliver(&m)
	}
	for _, home := range rowsOf(d.c, d.o.traces) {
		if t, _ := d.o.traces.Get(d.c, home); t.Move <= e.Move {
			d.o.traces.Delete(d.c, home)
			d.clear(home, t.Move)
		}
	}
}

func rowsOf[R any](c operators.Context, t operators.Table[R]) (rows []string) {
	t.Scan(c, "", func(row string, _ *R) bool {
		rows = append(rows, row)
		return true
	})
	return rows
}

// sought passes on what a home, or another identifier, has for whoever this one stands
// for.
func (o *Operator) sought(c operators.Context, e *event.MemberTold) error {
	d := o.open(c)
	m := *e
	m.Name = ""
	switch {
	case m.Consent != nil && !d.admits(m.Consent.Time, m.Consent.Granted):
	case m.Fact != nil && d.place.past(m.Fact.Time):
	case m.Follow, m.Leave != "": // he has left for good, and that is on its way
	case d.place.Barred == "":
		d.send(&m)
	case m.Meeting != nil:
		d.decline(m.Meeting)
	}
	return d.close()
}

// decline tells another identifier's home that there is nobody here to meet.
func (d *desk) decline(m *event.HomeMeeting) {
	d.o.Member.Emit(d.c, m.Home, &event.MemberTold{Identifier: m.Other, Move: event.Wherever, Link: &event.MemberLink{Other: d.c.Key()}})
}

// strongest lists types of identifiers, those first that say best who it is.
var strongest = []string{"loyalty", "wechat_openid", "account", "phone", "email", "weibo", "card", "payment_token", "device", "cookie"}

// Anchor is the identifier by which a person is found: of the strongest type, then
// the first by value. It is nil for nobody known.
func Anchor(ids []event.Identifier) *event.Identifier {
	var best *event.Identifier
	for i := range ids {
		if id := &ids[i]; best == nil || Compare(id, best) < 0 {
			best = id
		}
	}
	return best
}

// AnchorKey is the key of the [Anchor], "" for nobody known.
func AnchorKey(ids []event.Identifier) string {
	if a := Anchor(ids); a != nil {
		return event.IdentifierKey(*a)
	}
	return ""
}

// Compare orders identifiers, the strongest first.
func Compare(a, b *event.Identifier) int {
	return cmp.Or(cmp.Compare(strength(a.Type), strength(b.Type)), cmp.Compare(a.Type, b.Type), cmp.Compare(a.Value, b.Value))
}

func strength(typ string) int {
	if i := slices.Index(strongest, typ); i >= 0 {
		return i
	}
	return len(strongest)
}

// Keeps says whether the identifier with key a keeps the links of both: the stronger
// does, because events are addressed to it.
func Keeps(a, b string) bool {
	return cmp.Or(cmp.Compare(strength(TypeOf(a)), strength(TypeOf(b))), cmp.Compare(a, b)) < 0
}

// TypeOf is the type in an identifier's key.
func TypeOf(key string) string {
	typ, _, _ := strings.Cut(key, ":")
	return typ
}

// Short is how an identifier is shown: its type and six digits of its pseudonym.
func Short(key string) string {
	typ, value, _ := strings.Cut(key, ":")
	return typ + ":" + value[:min(len(value), 6)]
}

// CustomerID is the id of a customer who is named after an identifier. It can't be
// turned back. Who comes again after he was erased gets another one.
func CustomerID(key string, erasures int64) string {
	sum := sha256.Sum256([]byte("customer\x00" + strconv.FormatInt(erasures, 10) + "\x00" + key))
	return "c-" + hex.EncodeToString(sum[:12])
}

// paymentToken is the type of the identifier that a payment brings along.
const paymentToken = "payment_token"

// Buyer lists the identifiers of who has bought: those that are named, and what he has
// paid with.
func Buyer(customer []event.Identifier, token string) []event.Identifier {
	if token == "" || slices.ContainsFunc(customer, func(i event.Identifier) bool { return i.Type == paymentToken && i.Value == token }) {
		return customer
	}
	return append(slices.Clip(customer), event.Identifier{Type: paymentToken, Value: token})
}
