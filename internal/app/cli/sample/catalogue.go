package sample

import (
	"fmt"

	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// locations lists those with stock first, then those that only take orders.
var locations = []event.Location{
	{Location: "sanlitun", Kind: "store", Format: "street", Channel: "own_store", Lat: fromDegrees(39.933), Lon: fromDegrees(116.454), Region: "BJ", City: "Beijing", Tier: 1,
		TakesReturns: true, HandlingCost: fromCents(150), ShippingCost: fromCents(500), DailyCapacity: 5000},
	{Location: "jingan", Kind: "store", Format: "mall", Channel: "own_store", Lat: fromDegrees(31.229), Lon: fromDegrees(121.448), Region: "SH", City: "Shanghai", Tier: 1,
		TakesReturns: true, HandlingCost: fromCents(150), ShippingCost: fromCents(500)},
	{Location: "taikoo", Owner: "sichuan-optics", Kind: "store", Format: "mall", Channel: "franchise_store", Lat: fromDegrees(30.653), Lon: fromDegrees(104.083), Region: "SC", City: "Chengdu", Tier: 2,
		TakesReturns: true, HandlingCost: fromCents(150), ShippingCost: fromCents(500)},
	{Location: "tianjin-dc", Kind: "warehouse", Channel: "own_online", Lat: fromDegrees(39.085), Lon: fromDegrees(117.201), Region: "TJ", City: "Tianjin", Tier: 2,
		HandlingCost: fromCents(100), ShippingCost: fromCents(550)},
	{Location: "web", Kind: "web", Channel: "own_online"},
	{Location: "marketplace", Kind: "web", Channel: "marketplace"},
	{Location: "livestream", Kind: "web", Channel: "social"},
}

const currency = "CNY"

func fromDegrees(f float64) state.Decimal { return state.Decimal(f * float64(state.One)) }

func fromCents(cents int64) state.Decimal { return state.Decimal(cents) * state.One / 100 }

// The first locations are stores; one more, the warehouse, also holds stock.
const (
	stores  = 3
	stocked = 4
)

// towns are the destinations of orders.
var towns = []event.Destination{
	{Lat: fromDegrees(39.904), Lon: fromDegrees(116.407), Region: "BJ"},
	{Lat: fromDegrees(31.230), Lon: fromDegrees(121.474), Region: "SH"},
	{Lat: fromDegrees(30.573), Lon: fromDegrees(104.067), Region: "SC"},
	{Lat: fromDegrees(23.129), Lon: fromDegrees(113.264), Region: "GD"},
	{Lat: fromDegrees(34.342), Lon: fromDegrees(108.940), Region: "SN"},
}

// rushSKU is the product that periodically gets more orders than it has stock.
const rushSKU = "lamp-9"

// products of the sample: three kinds, ten of each.
var products = makeProducts()

func makeProducts() []event.Product {
	var all []event.Product
	for _, kind := range []struct {
		name, category string
		cents          int64
		models         [10]string
	}{
		{"glasses", "eyewear", 89900, [...]string{"Round", "Square", "Oval", "Cat-eye", "Rimless", "Browline", "Aviator", "Titanium", "Folding", "Reading"}},
		{"lamp", "lighting", 45900, [...]string{"Desk", "Floor", "Bedside", "Pendant", "Wall", "Clip-on", "Paper", "Brass", "Garden", "Moon"}},
		{"mug", "kitchen", 12900, [...]string{"Enamel", "Stoneware", "Travel", "Espresso", "Glass", "Celadon", "Striped", "Bamboo", "Copper", "Porcelain"}},
	} {
		for i := range int64(len(kind.models)) {
			all = append(all, event.Product{SKU: fmt.Sprintf("%s-%d", kind.name, i), GTIN: makeGTIN(len(all)), Brand: "Sample", Category: kind.category,
				Name: kind.models[i] + " " + kind.name, Price: fromCents(kind.cents + i*1000), Currency: currency, ReturnDays: 30, SafetyStock: 1})
		}
	}
	return all
}

// Each store has a beacon at the entrance, and a beacon and an RFID antenna at the
// mirrors.
const (
	beaconSpace = "sample"
	entrance    = "entrance"
	mirrors     = "mirrors"
)

// employees are a guide for each store and one manager for all.
var employees = []event.Staff{
	{Staff: "lin", Role: "guide", Manager: "zhou", Location: "sanlitun"},
	{Staff: "mei", Role: "guide", Manager: "zhou", Location: "jingan"},
	{Staff: "tao", Role: "guide", Manager: "zhou", Location: "taikoo"},
	{Staff: "zhou", Role: "area"},
}

// storeSetupEvents returns the reference events for staff, beacons and readers.
func storeSetupEvents() (batch []plannedEvent) {
	for i := range employees {
		p := &employees[i]
		batch = append(batch, plannedEvent{topic: "reference", key: "staff/" + p.Staff, id: "open-" + p.Staff, typ: "staff", payload: p})
	}
	for i := range stores {
		at := locations[i].Location
		for _, zone := range []string{entrance, mirrors} {
			b := &event.Beacon{Beacon: beaconSpace + "/" + at + "-" + zone, Location: at, Zone: zone}
			batch = append(batch, plannedEvent{topic: "reference", key: "beacon/" + b.Beacon, id: "open-" + b.Beacon, typ: "beacon", payload: b})
		}
		r := &event.Reader{Reader: "mirror-" + at, Antenna: 1, Location: at, Zone: mirrors, Role: event.RoleFitting}
		batch = append(batch, plannedEvent{topic: "reference", key: "reader/" + r.Reader + "/1", id: "open-" + r.Reader, typ: "reader", payload: r})
	}
	return batch
}

// companyPrefix starts the sample's GTINs. GS1 reserves 952 for examples.
const companyPrefix = "9521234"

// makeGTIN returns the GTIN of the n-th product.
func makeGTIN(n int) string {
	digits := fmt.Sprintf("%s%05d", companyPrefix, n)
	sum := 0
	for i, c := range digits {
		sum += int(c-'0') * (1 + i%2*2)
	}
	return fmt.Sprintf("%s%d", digits, (10-sum%10)%10)
}

// makeEPC returns the code on the tag of one item.
func makeEPC(p *event.Product, serial int64) string {
	return fmt.Sprintf("urn:epc:id:sgtin:%s.0%s.%d", companyPrefix, p.GTIN[len(companyPrefix):len(p.GTIN)-1], serial)
}
