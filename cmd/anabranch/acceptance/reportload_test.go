package acceptance

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"anabranch.dev/bench/replay"
	"anabranch.dev/internal/testing/process"
)

// reportLoad is a seeded load that fills every measure. It comes in weekly rounds, in each of which a person does one
// thing. The flow between stages depends on the order of a person's events, which groups keep only from round to round.
type reportLoad struct {
	t       *testing.T
	dev     *process.Dev
	dice    *rand.Rand
	now     time.Time
	round   []replay.Event
	sent    [][]byte
	records int64
	shipped map[int]jsonObject // by person: an order that they may bring back
}

const formulaTerm = `=hyperlink("x")`

var (
	reportStores   = []string{"north", "south", "east"}
	reportChannels = map[string]string{"north": "own_store", "south": "own_store", "east": "franchise_store", "web": "own_online", "depot": "own_online"}
)

func startReportLoad(t *testing.T, groups int) *reportLoad {
	dev := process.StartDev(t, "--clock", "replay", "--no-sample", "--quiet", "--durability", "memory", "--groups", fmt.Sprint(groups))
	return &reportLoad{t: t, dev: dev, dice: rand.New(rand.NewPCG(39, 1)), now: time.Date(2025, 1, 6, 14, 0, 0, 0, time.UTC), shipped: map[int]jsonObject{}}
}

func (l *reportLoad) pick(values ...string) string { return values[l.dice.IntN(len(values))] }

func (l *reportLoad) nextID() string { return fmt.Sprint("e", len(l.sent)) }

func (l *reportLoad) send(topic, kind string, parts ...jsonObject) {
	l.now = l.now.Add(2 * time.Second)
	e, key := jsonObject{"type": kind, "id": l.nextID(), "source": "test", "time": l.now}, l.nextID()
	for _, part := range parts {
		maps.Copy(e, part)
	}
	doc, err := json.Marshal(e)
	if err != nil {
		l.t.Fatal(err)
	}
	if topic != "reference" {
		key = fmt.Sprint(e["order"], e["device"])
	}
	l.round, l.sent = append(l.round, replay.Event{Topic: topic, Key: key, Time: l.now, Value: doc}), append(l.sent, doc)
}

// endRound lets enough time pass for all visits to end, and waits until everything is applied.
func (l *reportLoad) endRound() {
	for range 3 {
		l.now = l.now.Add(time.Hour)
		l.send("clicks", "cart.viewed")
	}
	l.records += load(l.t, l.dev.Kafka, &replay.Script{Events: l.round})
	if _, dead := accounted(l.t, new(settle(l.t, l.dev, l.records))); dead > 0 {
		l.t.Fatalf("dead letters: %v", readLetters(l.t, l.dev.Kafka).codes)
	}
	l.round, l.now = nil, l.now.Truncate(24*time.Hour).Add(7*24*time.Hour+15*time.Hour+55*time.Minute) // just before midnight in the east
}

func (l *reportLoad) openShop() {
	for _, place := range []jsonObject{
		{"location": "north", "kind": "store", "tier": 1, "format": "mall"}, {"location": "south", "kind": "store", "tier": 2, "format": "mall"},
		{"location": "east", "kind": "store", "tier": 1, "format": "street", "timezone": "Asia/Shanghai"}, {"location": "web", "kind": "web"}, {"location": "depot", "kind": "warehouse"},
	} {
		l.send("reference", "location", place, jsonObject{"channel": reportChannels[place["location"].(string)], "takes_returns": place["kind"] == "store"})
	}
	for _, store := range reportStores {
		l.send("reference", "beacon", jsonObject{"beacon": "shop/" + store, "location": store})
		l.send("reference", "staff", jsonObject{"staff": "guide-" + store, "location": store, "role": "guide"})
	}
	for i := range 8 { // the last one is sold and given back only on receipts
		sku := jsonObject{"sku": fmt.Sprint("sku-", i)}
		l.send("reference", "product", sku, jsonObject{"brand": fmt.Sprint("brand-", i%2), "category": fmt.Sprint("category-", i%3), "return_days": 90})
		l.send("stock", "stock.counted", sku, jsonObject{"location": []string{"depot", "north", "east", "depot"}[i/2], "pool": "store", "quantity": 10_000, "document": "opening"})
	}
	target, bar := fmt.Sprint(scoreTarget), fmt.Sprint(scoreBar)
	for name, section := range map[string]jsonObject{
		"reports": {"count_sales": true}, "credit": {"enabled": true},
		"scores": {"enabled": true, "service": jsonObject{"bar": bar, "not_refunded": target, "without_complaint": target},
			"execution": jsonObject{"bar": bar, "recovered": bar, "known_customers": target, "counts_on_time": "0"}},
		"segments": {"declared": []jsonObject{{"segment": "regulars", "when": "customer.purchases >= 2"}, {"segment": "visitors", "when": "customer.visits >= 1"}}},
	} {
		publishPolicy(l.t, l.dev, name, section)
	}
	for person := 0; person < reportPeople; person += 4 {
		l.link(person, "loyalty", "device")
	}
	l.endRound()
}

func publishPolicy(t *testing.T, d *process.Dev, name string, section jsonObject) {
	t.Helper()
	doc, err := json.Marshal(jsonObject{"type": "policy.published", "id": name, "name": name, name: section})
	if err != nil {
		t.Fatal(err)
	}
	d.Submit(string(doc))
}

func identify(person int, kinds ...string) (list []jsonObject) {
	for _, kind := range kinds {
		list = append(list, jsonObject{"type": kind, "value": fmt.Sprint("person-", person)})
	}
	return list
}

func (l *reportLoad) link(person int, kinds ...string) {
	l.send("identities", "identity.linked", jsonObject{"identifiers": identify(person, kinds...), "authenticated": true, "rule": "login"})
}

const reportPeople, reportRounds = 120, 6

// playRound has four kinds of people: members with a phone, those who use a card or a cookie, those who only
// pay, and strangers. Half of the second and third are linked in the last round but one.
func (l *reportLoad) playRound(round int) {
	for person := range reportPeople {
		store := l.pick(reportStores...)
		at := jsonObject{"location": store, "channel": reportChannels[store]}
		switch kind := person % 4; {
		case round < person%5: // they belong to a later cohort
		case round == reportRounds-2 && person%8 == 1:
			l.link(person, "loyalty", "cookie")
		case round == reportRounds-2 && person%8 == 2:
			l.link(person, "loyalty", "payment_token")
		case kind == 0 && l.dice.IntN(5) < 2:
			l.actAsMember(person, store)
		case kind == 0:
			l.act(person, at, jsonObject{"customer": identify(person, "loyalty")})
		case kind == 1:
			l.act(person, at, jsonObject{"customer": identify(person, l.pick("loyalty", "cookie"))})
		case kind == 2:
			l.sell(at, jsonObject{"payment_token": fmt.Sprint("person-", person)})
		case person%20 == 3:
			l.send("interactions", "staff.assisted", at, jsonObject{"customer": identify(person, "loyalty"), "staff": "guide-" + store, "kind": "contact_captured"})
		default:
			l.act(person, at, nil)
		}
	}
	l.endRound()
}

func (l *reportLoad) actAsMember(person int, store string) {
	switch l.dice.IntN(3) {
	case 0:
		for range 20 {
			l.send("beacons", "beacon.ping", jsonObject{"device": fmt.Sprint("person-", person), "beacon": jsonObject{"namespace": "shop", "instance": store}, "rssi_dbm": -50})
		}
	case 1:
		l.send("interactions", "ad.shown", jsonObject{"customer": identify(person, "loyalty"), "medium": l.pick("video", "banner"), "sku": l.pickSKU()})
	default:
		l.send("identities", "consent.changed", jsonObject{"identifiers": identify(person, "loyalty"), "purpose": "marketing", "granted": l.dice.IntN(4) > 0, "brand": l.pick("", "", "brand-0")})
	}
}

func (l *reportLoad) pickSKU() string { return fmt.Sprint("sku-", l.dice.IntN(7)) }

func (l *reportLoad) pickLines() (lines []jsonObject) {
	for i, sku := range l.dice.Perm(7)[:1+l.dice.IntN(3)] {
		lines = append(lines, jsonObject{"line": i + 1, "sku": fmt.Sprint("sku-", sku), "quantity": 1 + l.dice.IntN(3), "unit_price": l.pick("19.99", "120.00", "7.50")})
	}
	return lines
}

func (l *reportLoad) act(person int, at, who jsonObject) {
	web := jsonObject{"location": "web", "channel": l.pick("own_online", "marketplace")}
	switch n := l.dice.IntN(10); {
	case n < 4 && l.shipped[person] != nil:
		l.send("sales", "return.received", at, l.shipped[person], jsonObject{"document": l.nextID(), "reason": l.pick("", "too_small", "damaged")})
		delete(l.shipped, person)
	case n == 0:
		l.send("clicks", "product.viewed", web, who, jsonObject{"sku": l.pickSKU()})
	case n == 1:
		l.send("interactions", "feedback.given", at, who, jsonObject{"sku": l.pickSKU(), "kind": l.pick("praise", "complaint"), "reason": l.pick("fit", "price")})
	case n == 2:
		asked := jsonObject{"location": "south", "sku": "missing", "quantity": 1 + l.dice.IntN(2)}
		if who != nil || l.dice.IntN(2) == 0 { // returns never bring this many
			asked = jsonObject{"location": at["location"], "sku": l.pickSKU(), "quantity": 500}
		}
		l.send("interactions", "stock.asked", who, asked)
		l.send("interactions", "stock.asked", who, asked)
	case n < 5:
		l.send("clicks", "product.searched", web, who, jsonObject{"query": l.pick("Rain  Coat", "rain coat", formulaTerm), "found": l.dice.IntN(3) / 2, "location": l.pick("web", "")})
	case n < 7:
		l.sell(at, who)
	default:
		lines, order := l.pickLines(), jsonObject{"order": l.nextID(), "currency": l.pick("EUR", "CNY")}
		l.send("sales", "order.placed", web, who, order, jsonObject{"lines": lines, "destination": jsonObject{"lat": 50, "lon": 8}})
		if n == 7 && len(lines) > 1 {
			l.send("sales", "order.cancelled", order, jsonObject{"lines": lines[1:2]})
		}
		l.send("sales", "order.shipped", jsonObject{"order": order["order"]})
		order["lines"], l.shipped[person] = lines[:1], order
	}
}

func (l *reportLoad) sell(at, who jsonObject) {
	lines := l.pickLines()
	if l.dice.IntN(4) == 0 {
		lines = append(lines, jsonObject{"line": 8, "quantity": 1, "unit_price": "-2.00"})
	}
	if who == nil { // an exchange
		lines = slices.Insert(lines, 1, jsonObject{"line": 9, "sku": "sku-7", "quantity": -1, "unit_price": "3.00"})
	}
	l.send("sales", "sale.completed", at, who, jsonObject{"receipt": l.nextID(), "currency": l.pick("EUR", "CNY"), "lines": lines, "staff": l.pick("", fmt.Sprint("guide-", at["location"]))})
}
