package report

import (
	"fmt"
	"slices"

	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/identity"
)

// This file has the measures of customers. census.go reads the customers for them.

var customerMeasures = []*measure{customers, customerStages, stageFlow, revisit, repurchase, penetration, segments, segmentSales, worth}

// ofSeveral are the dimensions of which a customer may have several values.
var ofSeveral = []dimension{byBrand, bySegment}

func byCustomer(more ...dimension) []dimension {
	return slices.Concat([]dimension{byPlace, byCityTier, byStoreFormat, byChannel, byDay, byCohort, byStage, bySegment}, more)
}

var (
	limitOfFirstTouch      = "A customer's location, channel, day and cohort come from their first touch. Days are in UTC."
	limitOfLocalFirstTouch = "A customer's location, channel, day and cohort come from their first touch. " +
		"Days use that location's time zone."
	limitOfBrands = fmt.Sprintf("A profile keeps its last %d brands. "+
		"A lifecycle phase may expire up to a week late.", profile.Limits.Brands)
	// Below feature.KeptInterests all SKUs share the limit, but purchased SKUs have priority.
	limitOfSKUs = fmt.Sprintf("Each identifier keeps up to %d recently purchased SKUs. Viewed SKUs are also limited.",
		profile.Limits.SKUs)
)

var customers = &measure{
	name: "customers", help: "How many customers are recognisable, understood, reachable and serviceable", role: "customers", stage: stageOfHomes,
	dimensions: byCustomer(byBrand), usual: []dimension{byChannel}, overlapping: ofSeveral, forBrands: true,
	figures: []figure{
		newCount("customers", sumCustomers, "People with any activity, consent or trait, including anonymous visitors"),
		newCount("recognisable", sumRecognisable,
			"Customers with an identifier other than a cookie, session, device or payment token"),
		newCount("understood", sumUnderstood, "Customers who have engaged with a brand or a category"),
		newCount("reachable", sumReachable, "Customers with a contact address and marketing consent for that medium"),
		newCount("serviceable", sumServiceable,
			"Recognisable customers who have visited a store or placed an order with a destination"),
	},
	limits: []string{limitOfFirstTouch, limitOfBrands},
	begin: readCustomers(func(c *census, f *fact) {
		x := c.customer
		recognisable := slices.ContainsFunc(x.Identifiers, identity.NamesPerson)
		understood := slices.ContainsFunc(x.Facts.Brands, func(b profile.Brand) bool { return b.Brand != "" }) || len(c.readGoods().Categories) > 0
		serviceable := recognisable && (x.Facts.Visits > 0 || x.Facts.Destination.Time != 0)
		c.add(f, sumCustomers.plus(1), sumRecognisable.plusOneIf(recognisable), sumUnderstood.plusOneIf(understood),
			sumReachable.plusOneIf(c.isReachable(f)), sumServiceable.plusOneIf(serviceable))
	}),
}

var customerStages = &measure{
	name: "stages", help: "Customers by lifecycle phase: aware, interested, purchased or loyal",
	role: "customers", stage: stageOfHomes,
	dimensions: byCustomer(byBrand), always: []dimension{byStage}, overlapping: ofSeveral, forBrands: true,
	figures: []figure{
		newCount("customers", sumCustomers, "Customers in the lifecycle phase"),
		newShare("share", sumCustomers, sumOfBase, "Share of the customers in all phases"),
	},
	limits: []string{limitOfFirstTouch, limitOfBrands},
	begin: readCustomers(func(c *census, f *fact) {
		c.addToBase(f)
		c.add(f, sumCustomers.plus(1))
	}),
}

var revisit = &measure{
	name: "revisit", help: "Store visitors and repeat visitors", role: "customers", stage: stageOfHomes,
	dimensions: byCustomer(), usual: []dimension{byCohort}, overlapping: ofSeveral,
	figures: []figure{
		newCount("customers", sumCustomers, "All customers"),
		newCount("visitors", sumVisitors, "Customers with a completed visit to any store"),
		newCount("repeat_visitors", sumRepeaters, "Customers with at least two completed visits"),
		newShare("revisit_rate", sumRepeaters, sumVisitors, "repeat_visitors ÷ visitors"),
	},
	limits: []string{limitOfFirstTouch, fmt.Sprintf("A visit recorded under two identifiers counts once if it is "+
		"among the customer's last %d visits.", profile.Limits.Visits)},
	begin: readCustomers(func(c *census, f *fact) {
		visits := c.customer.Facts.Visits
		c.add(f, sumCustomers.plus(1), sumVisitors.plusOneIf(visits > 0), sumRepeaters.plusOneIf(visits > 1))
	}),
}

var repurchase = &measure{
	name: "repurchase", help: "Buyers and repeat buyers", role: "customers", stage: stageOfHomes,
	dimensions: byCustomer(byBrand), usual: []dimension{byCohort}, overlapping: ofSeveral, forBrands: true,
	figures: []figure{
		newCount("customers", sumCustomers, "All customers"),
		newCount("buyers", sumBuyers, "Customers with a purchase that was not fully cancelled or returned"),
		newCount("repeat_buyers", sumRepeaters, "Buyers with purchases on at least two days"),
		newShare("conversion", sumBuyers, sumCustomers, "buyers ÷ customers"),
		newShare("repurchase_rate", sumRepeaters, sumBuyers, "repeat_buyers ÷ buyers"),
	},
	limits: []string{limitOfFirstTouch, limitOfBrands, fmt.Sprintf("A refund reverses a purchase only if the "+
		"purchase is among the customer's last %d combinations of day and brand.", profile.Limits.Purchases)},
	begin: readCustomers(func(c *census, f *fact) {
		if b := c.brand; b != nil {
			c.add(f, sumCustomers.plus(1), sumBuyers.plusOneIf(b.Bought != 0), sumRepeaters.plusOneIf(b.BoughtBefore != 0))
			return
		}
		c.add(f, sumCustomers.plus(1),
			sumBuyers.plusOneIf(c.customer.PurchaseDays > 0), sumRepeaters.plusOneIf(c.customer.PurchaseDays > 1))
	}),
}

var penetration = &measure{
	name: "penetration", help: "The share of buyers who have bought in each category", role: "customers", stage: stageOfHomes,
	dimensions: byCustomer(byBrand, byCategory), always: []dimension{byCategory}, overlapping: ofSeveral, forBrands: true,
	figures: []figure{
		newCount("buyers", sumBuyers, "Customers who have bought and kept a unit of the category"),
		newCount("all_buyers", sumOfBase, "Customers who have bought and kept a unit of any category"),
		newShare("penetration", sumBuyers, sumOfBase, "buyers ÷ all_buyers"),
	},
	limits: []string{limitOfFirstTouch, limitOfSKUs, limitOfBrands},
	begin: readCustomers(func(c *census, f *fact) {
		var categories []string
		for _, sku := range c.readGoods().SKUs {
			if sku.Bought > 0 && (c.brand == nil || c.brand.Brand == sku.Brand) && !slices.Contains(categories, sku.Category) {
				categories, f[byCategory] = append(categories, sku.Category), sku.Category
				c.add(f, sumBuyers.plus(1))
			}
		}
		if categories != nil {
			c.addToBase(f)
		}
	}),
}

var segments = &measure{
	name: "segments", help: "Customers in each segment of the policy", role: "customers", stage: stageOfHomes,
	jobs:       forMarketers,
	dimensions: byCustomer(byBrand), always: []dimension{bySegment}, overlapping: ofSeveral,
	figures: []figure{
		newCount("customers", sumCustomers, "Customers in the segment"),
		newShare("share", sumCustomers, sumOfBase, "Share of all customers"),
	},
	limits: []string{"A customer may be in several segments. " +
		"The row without a segment counts customers who are not in any segment.",
		limitOfFirstTouch, limitOfSKUs, limitOfBrands},
	begin: readCustomers(func(c *census, f *fact) {
		if f[bySegment] == c.segments[0] {
			c.addToBase(f)
		}
		c.add(f, sumCustomers.plus(1))
	}),
}
