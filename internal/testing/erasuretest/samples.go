package erasuretest

import (
	"fmt"
	"strings"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// Sample is an event without its envelope.
type Sample struct {
	Type   string
	Fields string // members of a JSON object
}

// FormatEvent returns the sample as it is sent.
func (s Sample) FormatEvent(id string, at state.Time) string {
	fields := strings.ReplaceAll(s.Fields, "$day", at.String()[:len("2026-06-01")])
	return fmt.Sprintf(`{"id":%q,"source":"test","type":%q,"time":%q,%s}`, id, s.Type, at.String(), fields)
}

// Types are those of the identifiers that a person has. The one who is erased has the value "gone" in each.
var Types = []string{"loyalty", "account", "phone", "email", "card", "payment_token", "device", "cookie", "session"}

// Gone is the value of the erased person's identifiers.
const Gone = "gone"

// Cast says whom a round of samples names.
type Cast struct {
	Round    string // makes the numbers of its orders, receipts and cases unique
	Customer string // identifiers as type:value, with spaces between
	Referrer string // likewise
	Others   string // the value of devices, sessions and payment tokens that stand outside a list, and of respelled identifiers
}

// Before names the person by all identifiers at once.
var Before = Cast{"before", "loyalty:gone device:gone cookie:gone", "loyalty:friend", Gone}

// Absent are the ways in which events name the erased person without opting them back in.
var Absent = []Cast{
	{"absent-alone", "loyalty:gone", "loyalty:friend", Gone},
	{"absent-linked", "account:gone device:gone", "loyalty:gone", Gone},
	{"absent-device", "device:gone", "account:gone", Gone},
	{"absent-beside-weaker", "loyalty:gone cookie:stranger", "loyalty:friend", "stranger"},
	{"absent-beside-stronger", "loyalty:neighbour account:gone device:gone", "loyalty:gone", Gone},
	{"absent-referrer", "loyalty:friend", "loyalty:gone", Gone},
	{"absent-contact", "phone:gone email:gone", "email:gone", Gone},
}

// ListIdentifiers returns a JSON list of identifiers that are given as type:value.
func ListIdentifiers(identifiers string, authenticated bool) string {
	var list []string
	for _, identifier := range strings.Fields(identifiers) {
		typ, value, _ := strings.Cut(identifier, ":")
		list = append(list, fmt.Sprintf(`{"type":%q,"value":%q,"authenticated":%t}`, typ, value, authenticated))
	}
	return "[" + strings.Join(list, ",") + "]"
}

// Fill returns samples with the cast in their placeholders.
func (c Cast) Fill(samples ...Sample) (filled []Sample) {
	r := strings.NewReplacer("$round", c.Round, "$others", c.Others,
		"$customer", ListIdentifiers(c.Customer, false), "$referrer", ListIdentifiers(c.Referrer, false),
		"$pair", ListIdentifiers(c.Customer+" cookie:"+c.Others+" session:"+c.Others, false),
		"$lines", `[{"line":1,"sku":"mug","quantity":2,"unit_price":"10.00"}]`, "$unit", `[{"line":1,"sku":"mug","quantity":1}]`)
	for _, s := range samples {
		filled = append(filled, Sample{s.Type, r.Replace(s.Fields)})
	}
	return filled
}

// formatActionsWithHoldOut returns the built-in policy with a hold-out that counts purchases, but is too small to stop an offer.
func formatActionsWithHoldOut() string {
	actions := policy.Default(policy.NameActions).Actions
	actions.HoldOuts = []event.HoldOut{{HoldOut: "control", Share: 1}}
	doc, err := wire.MarshalJSON(actions)
	if err != nil {
		panic(err) // the policy is constant
	}
	return string(doc)
}

// Setup switches every feature on, describes a shop, and links the person's identifiers.
var Setup = []Sample{
	{"policy.published", `"name":"actions","actions":` + formatActionsWithHoldOut()},
	{"policy.published", `"name":"credit","credit":{"enabled":true}`},
	{"policy.published", `"name":"service","service":{"enabled":true}`},
	{"policy.published", `"name":"coupons","coupons":{"enabled":true}`},
	{"policy.published", `"name":"scores","scores":{"enabled":true}`},
	{"policy.published", `"name":"stock","stock":{"publish_movements":true,"proposals":{"enabled":true}}`},
	{"policy.published", `"name":"deadlines","deadlines":{"enabled":true,"source_again":"always"}`},
	{"policy.published", `"name":"worklists","worklists":{"enabled":true}`},
	{"policy.published", `"name":"reports","reports":{"count_sales":true}`},
	{"policy.published", `"name":"reports","reports":{"count_sales":true,"brand_customers":true}`},
	{"policy.published", `"name":"allocation","allocation":{"order_timeout_us":30000000,"reservation_ttl_us":86400000000,"return_days":30,"returns_to":"on_hand","partial_orders":true,"depletion_alerts":"online",
		"bid_prices":{"enabled":true}}`},
	{"policy.published", `"name":"traits","traits":{"enabled":true,"declared":[{"trait":"life_stage","values":["parent"]}]}`},
	{"policy.published", `"name":"segments","segments":{"declared":[{"segment":"buyers","when":"customer.purchases > 0","purpose":"marketing","live":true}]}`},
	{"policy.published", `"name":"identity","identity":{"unique":["loyalty"],"persons":["loyalty","account"],"shared_above":8,"shared_within_us":86400000000,"alert_above":500,"most_together":5000,
		"matching":{"prior_log2":-4,"certain_log2":8,"blocks":["surname"],"fields":[{"field":"surname","equal_log2":6,"different_log2":-6}]}}`},
	{"location", `"location":"S1","kind":"store","channel":"own_store","lat":31.23,"lon":121.47,"takes_returns":true`},
	{"product", `"sku":"mug","gtin":"80614141123458","brand":"Halda","category":"kitchen"`},
	{"beacon", `"beacon":"f7826da6-4fa2-4e98-8024-bc5b71e0893e/1/7","location":"S1","zone":"fitting"`},
	{"reader", `"reader":"RM","antenna":1,"location":"S1","zone":"fitting","role":"fitting"`},
	{"staff", `"staff":"G1","role":"guide","location":"S1"`},
	{"campaign", `"campaign":"autumn","brands":["Halda"],"budget":1000,"coupons":true`},
	{"agent.status", `"staff":"A1","available":true,"capacity":100`},
	{"stock.counted", `"sku":"mug","location":"S1","quantity":1000`},
	{"identity.described", `"identifiers":` + ListIdentifiers("loyalty:namesake", false) + `,"fields":[{"field":"surname","text":"Wang"}]`},
	{"identity.linked", `"rule":"login","authenticated":true,"identifiers":` + ListIdentifiers(strings.Join(Types, ":gone ")+":gone", true)},
	Consent,
}

// Erasure erases the person by one identifier, and Consent opts one back in.
var (
	Erasure = Sample{"subject.erased", `"identifiers":` + ListIdentifiers("loyalty:gone", false)}
	Consent = Sample{"consent.changed", `"purpose":"marketing","granted":true,"identifiers":` + ListIdentifiers("loyalty:gone", false)}
)

// Hiring lists the person's card as an employee's. It is apart because what an employee does is ignored too.
var Hiring = Sample{"staff", `"staff":"G2","role":"guide","own":` + ListIdentifiers("card:gone", false)}

// Sale and Order name the person. Their sequels do not, and reach a profile only if the buyer was kept.
var (
	Sale  = Sample{"sale.completed", `"receipt":"R-$round","channel":"own_store","location":"S1","staff":"G1","currency":"EUR","customer":$customer,"lines":$lines`}
	Order = Sample{"order.placed", `"order":"O-$round","channel":"own_online","currency":"EUR","customer":$customer,"lines":$lines`}

	Sequels = []Sample{
		{"return.received", `"document":"B-$round","location":"S1","receipt":"R-$round","receipt_location":"S1","receipt_day":"$day","lines":$unit`},
		{"order.shipped", `"order":"O-$round","document":"D-$round","lines":$unit`},
		{"service.resolved", `"case":"K-$round","outcome":"solved"`},
	}
)

var ping = Sample{"beacon.ping", `"device":"$others","beacon":{"uuid":"f7826da6-4fa2-4e98-8024-bc5b71e0893e","major":1,"minor":7},"rssi_dbm":-50`}

var activities = []Sample{
	{"staff.assisted", `"customer":$customer,"staff":"G1","channel":"own_store","location":"S1","sku":"mug","kind":"fitting"`},
	{"tag.read", `"epc":"3034257BF7194E4000001A85","reader":"RM","antenna":1,"rssi_dbm":-55`}, // a try-on
	{"code.scanned", `"customer":$customer,"referrer":$referrer,"code":"door","channel":"own_store","location":"S1","campaign":"autumn"`},
	{"ad.shown", `"customer":$customer,"medium":"video","campaign":"autumn","clicked":true`},
	{"coupon.claimed", `"customer":$customer,"campaign":"autumn","location":"S1"`},
	{"coupon.redeemed", `"customer":$customer,"code":"TEN-OFF","campaign":"autumn"`},
	{"stock.asked", `"customer":$customer,"sku":"jug","location":"S1"`},
	{"agent.dedicated", `"customer":$customer,"staff":"A1"`},
	{"service.contacted", `"customer":$customer,"medium":"phone","kind":"complaint","case":"K-$round"`},
	{"service.contacted", `"customer":$customer,"medium":"text"`},
	{"service.resolved", `"customer":$customer,"case":"K2-$round","outcome":"solved"`},
	{"social.posted", `"customer":$customer,"platform":"weibo","kind":"complaint","location":"S1"`},
	{"social.followed", `"customer":$customer,"platform":"weibo","brand":"Halda"`},
	{"social.shared", `"customer":$customer,"platform":"weibo","sku":"mug"`},
	Sale,
	{"sale.completed", `"receipt":"R2-$round","channel":"own_store","location":"S1","currency":"EUR","payment_token":"$others","lines":$lines`},
	{"sale.completed", `"receipt":"R3-$round","channel":"own_store","location":"S1","currency":"EUR","customer":$customer,"payment_token":"$others","lines":$lines`},
	Order,
	{"order.cancelled", `"order":"O2-$round"`}, // it waits for its order
	{"order.placed", `"order":"O2-$round","channel":"own_store","location":"S1","currency":"EUR","customer":$customer,"payment_token":"$others","lines":$lines`},
	{"order.placed", `"order":"O3-$round","channel":"own_online","currency":"EUR","customer":$customer,"backorder":true,"lines":[{"line":1,"sku":"jug","quantity":1,"unit_price":"5.00"}]`},
	{"order.placed", `"order":"O4-$round","channel":"own_online","currency":"EUR","payment_token":"$others","lines":$lines`},
	{"order.header", `"order":"O5-$round","channel":"own_online","currency":"EUR","customer":$customer`}, // it waits for its lines
	{"order.header", `"order":"O6-$round","channel":"own_online","currency":"EUR","customer":$customer`},
	{"order.line", `"order":"O6-$round","line":"1","sku":"jug","quantity":1,"unit_price":"5.00"`},
	{"feedback.given", `"customer":$customer,"order":"O-$round","location":"S1","kind":"complaint"`},
	{"identity.described", `"identifiers":$customer,"fields":[{"field":"surname","text":"Wang"}]`},
	{"traits.changed", `"identifiers":$customer,"traits":[{"trait":"life_stage","value":"parent"}]`},
	{"consent.changed", `"identifiers":$customer,"purpose":"profiling","medium":"phone","granted":false`},
	{"identity.linked", `"identifiers":$pair,"rule":"qr_scan"`},
	{"identity.linked", `"identifiers":[{"type":"email","value":"$others"},{"type":"email","value":"current-$round"}],"rule":"respelled"`},
	{"identity.linked", `"identifiers":[{"type":"phone","value":"former"},{"type":"phone","value":"$others"}],"rule":"respelled"`},
	{"identity.split", `"identifiers":$pair,"rule":"guessed"`},
}

var clicks = strings.Fields(`product.searched product.listed product.clicked product.viewed product.unfavourited product.favourited
	product.shared product.reviewed cart.removed cart.added cart.viewed checkout.started promotion.viewed promotion.clicked`)

// ListSamples returns events of every type that topics bring and that can name a person, but for [Erasure] and
// [Hiring]. None opts in, and none fails. They are meant to be a second apart, in which the pings make a visit.
func ListSamples(c Cast) []Sample {
	var list []Sample
	for _, typ := range clicks {
		list = append(list, ping, Sample{typ, `"customer":$customer,"session":"$others","channel":"own_online","sku":"jug","campaign":"autumn"`})
	}
	list = append(list, Sample{"product.viewed", `"session":"$others","channel":"own_online","sku":"mug"`})
	return c.Fill(append(list, activities...)...)
}

// UnknownPing fails, because no reference data names its beacon.
var UnknownPing = Sample{"beacon.ping", `"device":"$others","beacon":{"uuid":"f7826da6-4fa2-4e98-8024-bc5b71e0893e","major":9,"minor":9},"rssi_dbm":-50`}

// Pointless are faulty events that would be ignored even if they were sound, and so make no dead letter.
var Pointless = Absent[0].Fill(
	UnknownPing,
	Sample{"traits.changed", `"identifiers":$customer,"traits":[{"trait":"undeclared","value":"yes"}]`},
)
