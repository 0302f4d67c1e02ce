package retailapi

import "anabranch.dev/connectors/httpapi/route"

// operationTags group retail's operations in the OpenAPI document.
var operationTags = []route.Tag{
	{Name: "orders", Description: "Place, quote and change orders and reservations, and read their decisions.",
		Resources: []string{"orders", "quotes", "reservations", "decisions", "sales", "return-checks", "totals", "bids"}},
	{Name: "stock", Description: "Stock levels, availability, deliveries and transfers.",
		Resources: []string{"stock", "availability", "receipts", "transfers"}},
	{Name: "master-data", Description: "Products, locations and staff, and imports of files.",
		Resources: []string{"products", "locations", "staff", "imports"}},
	{Name: "stores", Description: "RFID tags, readers, counts, sensors, shelves and worklists.",
		Resources: []string{"tags", "readers", "counts", "sensors", "shelves", "worklists"}},
	{Name: "epcis", Description: "Capture and query events in the GS1 EPCIS 2.0 format.",
		Resources: []string{"epcis"}},
	{Name: "customers", Description: "Customer profiles, recommendations and next best actions.",
		Resources: []string{"customers", "actions"}},
	{Name: "marketing", Description: "Campaigns, coupons and redemptions.",
		Resources: []string{"campaigns", "coupons", "coupon-checks", "redemptions"}},
	{Name: "alerts", Description: "Alerts, offers, and proposals for stock, ranges and prices.",
		Resources: []string{"alerts", "proposals", "scores"}},
	{Name: "associates", Description: "A store associate's alerts, orders, customer cards and sales credit.",
		Resources: []string{"guide"}},
	{Name: "service", Description: "Customer service contacts, agents and queues.",
		Resources: []string{"service", "contacts", "agents"}},
	{Name: "attribution", Description: "The credit for each sale, and the accounts that receive it.",
		Resources: []string{"credits", "accounts"}},
	{Name: "policies", Description: "Read, check, backtest and publish policies.",
		Resources: []string{"policies", "policy-checks", "policy-drafts", "condition-checks", "condition-terms", "backtests"}},
	{Name: "reports", Description: "Reports on sales, stock, marketing and service.",
		Resources: []string{"reports"}},
}
