package operators

// rewordings has the formats of [Rejectf] that were reworded at feature.PlainTexts. Earlier levels store the released
// format, which must never change. Both formats take the same arguments in the same order.
var rewordings = []struct{ current, released string }{
	// action
	{"staff is %d bytes long, but the limit is %d; use a shorter id",
		"staff of %d bytes, at most %d"},
	{"no alert has this id, and %d responses are already waiting for the alert; check the id",
		"%d answers and no alert"},
	{"no alert has this id; set alert to the id of a record on the alerts topic",
		"nobody told such an alert"},

	// activity
	{"the ping of beacon %s at %s arrived too late: the device's later pings are already processed",
		"ping of beacon %s at %s, later ones are decided"},

	// capture
	{"the database transaction's row count %d is negative or too large",
		"a transaction of %d rows"},
	{"database transaction %s is incomplete: %d rows arrived, but its end marker did not; " +
		"check that the transaction topic is consumed",
		"transaction %s has %d rows, but its end has not come"},

	// event
	{"line %d: the bundle expands to %d units of component %s, but the limit is %d",
		"line %d: %d of part %s, at most %d"},
	{"the event has more than %d lines after bundles are expanded into their components",
		"more than %d lines with the parts of bundles"},
	{"line %d: component %s of bundle %s is sold by weight, which bundles do not support",
		"line %d: part %s of bundle %s is weighed"},
	{"line %d: the quantity has decimals set to %d, but the product's master data has %d; use the product's value",
		"line %d: %d decimals, its product has %d"},
	{"line %d: another line sells the same SKU by weight; use the same decimals in both lines",
		"line %d: its SKU is weighed in another line"},
	{"%s is %d bytes long, but the limit is %d",
		"%s of %d bytes, at most %d"},
	{"the event has %d lines, but the limit is %d",
		"%d lines, at most %d"},
	{"the total amount of the lines exceeds the limit of %s; check the prices and quantities",
		"more than %s"},
	{"line number %d is out of range; use 1 to 1,000,000,000",
		"line number %d"},
	{"line %d: quantity %d is not positive",
		"line %d: quantity %d"},
	{"line %d: unit price %s is below the minimum for this event type",
		"line %d: unit price %s"},
	{"line %d: the amount exceeds the limit of %s; check the unit price and quantity",
		"line %d: more than %s"},

	// identity
	{"the event has %d fields for identity matching, but the limit is %d",
		"%d fields, at most %d"},
	{"the two identifiers are already linked by %d different rules, which is the limit; use fewer values of rule",
		"%d rules link two identifiers"},
	{"customer traits are disabled; publish the traits policy with enabled: true",
		"traits are not taken: publish the policy traits with enabled: true"},
	{"traits is empty; list at least one trait",
		"traits: there are none"},
	{"traits[%d].trait: the traits policy does not declare this trait; correct the name, or declare the trait",
		"traits[%d].trait: is none that the policy traits declares"},
	{"traits[%d].value: the traits policy does not declare this value for %s; correct or declare the value",
		"traits[%d].value: is none that the policy traits declares for %s"},

	// inventory
	{"transfer number %s was already used to send quantity %d to %s; use a new number",
		"transfer %s has sent %d to %s"},
	{"the stock count of location %s at %s is too old: later stock movements are no longer stored; count again",
		"count of %s at %s: movements since then are no longer known"},
	{"quantity %d is out of range for this stock event",
		"quantity %d"},
	{"location %s: release quantity %d exceeds the quantity %d that is withheld from sale",
		"%s: %d released, %d withheld"},
	{"the transfer has no number; set document, so that goods receipts can reference the transfer",
		"a transfer that no receipt could name"},
	{"supplier order %s already has a different version with the same time (quantity %d at %s); " +
		"give the change a later time",
		"supplier order %s has a version with this time, for %d at %s"},
	{"the supplier order has no number; set supplier_order, so that goods receipts can reference the order",
		"a supplier order that no receipt could name"},

	// order
	{"line %d: cancellation quantity %d exceeds the remaining quantity %d",
		"line %d: %d to cancel, %d left"},
	{"line %d: the quantity has decimals set to %d, but the order's line has %d; use the order's value",
		"line %d: %d decimals, ordered with %d"},
	{"the document number is too long (%d bytes)",
		"document of %d bytes"},
	{"line %d was imported as still open; send its shipment as a live event, not as an import",
		"line %d is open here; send its shipment as a live event"},
	{"order %s was placed or changed by live events, so an import can't update the order",
		"order %s has come or changed by live events, so it stays as it is"},
	{"a similar %s %s with %s; if this row is a separate event, give the row a document number",
		"such a %s %s with %s; if this is a further one, give it a document number"},
	{"%s %s %s with %s; an import can't change existing records",
		"%s %s %s with %s; an import corrects nothing"},
	{"%d events are already waiting for this order, which is the limit; redrive once the order is decided",
		"%d events wait for this order"},
	{"the order would have %d lines, including substitutes and removed lines, but the limit is %d",
		"%d lines with substitutes and removed ones, at most %d"},
	{"the order has no line %d with SKU %q; use the order's line numbers and SKUs",
		"line %d with SKU %q"},
	{"order number %s is already used by an order placed at %s from source %s (%s, %s); use a unique number",
		"number %s is taken by the order of %s from source %s (%s, %s)"},
	{"the order already has a version dated %s, which is later than this version's time %s",
		"the order has a version of %s, which is later than %s"},
	{"order number %s already identifies a reservation; use a different number",
		"number %s is the key of a reservation"},
	{"delivery service %s is missing from master data; correct the name, or add the service",
		"no delivery service %s is described"},
	{"the order specifies both pickup and delivery service %s; omit one of the two",
		"a pickup has no delivery service, but this names %s"},
	{"pickup location %s is missing from master data; correct pickup.location, or add the location",
		"no location %s is described"},
	{"pickup location %s is a web shop; choose a physical location",
		"location %s is a web shop"},
	{"line %d: rejected quantity %d exceeds the quantity %d that is reserved at %s",
		"line %d: %d rejected, %d reserved at %s"},
	{"the reservation expires at %s, but must expire within 365 days after the event's time %s",
		"it expires at %s, want a time within 365 days after %s"},
	{"an order already has the number %s; use a different reservation number",
		"an order has the number %s"},
	{"the event references order %s, which did not arrive within %d days",
		"order %s has not come in %d days"},
	{"the return references both an order and a receipt; specify only one",
		"it names both an order and a receipt"},
	{"the return lists only deductions from the refund, and the order has no shipped goods",
		"it has only deductions, and nothing has shipped"},
	{"line %d: return quantity %d exceeds the returnable quantity %d (shipped or sold, minus earlier returns)",
		"line %d: %d returned, %d are out"},
	{"substitute %s is not allowed: a substitute can't be a bundle, a non-stock product or the SKU that it replaces",
		"substitute %s is a bundle, without stock, or what was ordered"},
	{"line %d: quantity %d can't be substituted; " +
		"the line must be a stocked product with enough unshipped units (%d left)",
		"line %d: %d replaced, %d left to ship"},
	{"another sale, at time %s, already has this receipt number; include the POS terminal and date in receipt numbers",
		"another sale has this number, of %s"},
	{"line %d: the quantity has decimals set to %d, but the receipt's line has %d; use the receipt's value",
		"line %d: %d decimals, sold with %d"},
	{"line %d: the shipment exceeds the quantity due at pickup store %s; record the excess with stock.transferred",
		"line %d: more than was to be sent to %s; book the rest with stock.transferred"},
	{"shipment %q can't be voided, because it has already arrived at the pickup store",
		"shipment %q has arrived at the store"},
	{"line %d: void quantity %d exceeds the voidable quantity %d (shipped minus returned)",
		"line %d: %d voided, %d are out"},
	{"the order has no shipped goods to void",
		"no goods are out"},
	{"after matching to the order's lines, the event's amount is %s, but the limit is %s; " +
		"give each SKU one price, split the event, or void a mistyped shipment",
		"as lines of its order it would be worth %s, at most %s; give each SKU one price, send it in parts, or void a mistyped shipment"},

	// policy
	{"the policy's next version is %d, but expected_version is %d; reapply your change to the latest version, %d",
		"this would be version %d, not %d: the newest is %d"},

	// reference
	{"product %s: decimals can't be changed to %d from %d; use a new SKU",
		"product %s: %d decimals, before %d"},
	{"delivery service %s: price %s is out of range, or currency %q is not an ISO 4217 code",
		"delivery service %s: price %s %q"},
	{"location %s: group %q has an invalid name, or is listed twice",
		"location %s: group %q is no name, or there twice"},
	{"the beacon site survey of %s is empty or too large (%d usable spots, %d beacons); " +
		"spots times beacons must not exceed 8,192",
		"survey of %s: %d spots, %d beacons"},
	{"location %s: daily capacity %d is negative or too large",
		"location %s: daily capacity %d"},
	{"location %s: handling cost %s or shipping cost %s is negative or too large",
		"location %s: handling cost %s, shipping cost %s"},
	{"location %s: currency %q is not an ISO 4217 code",
		"location %s: currency %q"},
	{"product %s: price %s is negative or too large",
		"product %s: price %s"},
	{"product %s: currency %q is not an ISO 4217 code",
		"product %s: currency %q"},
	{"product %s: return_days %d is negative, or safety_stock %d is negative or too large",
		"product %s: return days %d, safety stock %d"},
	{"product %s: a bundle can't be sold by weight or be a non-stock product; omit decimals and without_stock",
		"product %s: a bundle is neither weighed nor without stock"},
	{"product %s: quantity %d of bundle component %s is out of range; use 1 to 1,000,000",
		"product %s: %d of part %s"},
	{"price of %s: amount %s is out of range, or currency %q is not an ISO 4217 code",
		"price of %s: %s %q"},
	{"beacon %s: location and district are both missing; set at least one",
		"beacon %s: stands in no location and no district"},
	{"beacon %s: the signal thresholds enter %s and exit %s must be between -200 and 0 dBm, " +
		"with exit at least %s below enter",
		"beacon %s: enter %s, exit %s dBm, want exit at least %s below"},
	{"district %s: radius %d m is negative or too large",
		"district %s: radius %d m"},

	// service
	{"the agent already has a newer status, so this partial update was not applied; resend it with a current time",
		"a newer status has overtaken this change"},
	{"the contact is now assigned to an agent; set from_staff to that agent",
		"an agent has the contact by now, and from_staff does not name them"},

	// shelf
	{"the count session's zone and reader names take %d bytes, but the limit is %d; split the count",
		"zones and readers of %d bytes, at most %d"},
	{"count session %s already exists (location %s, started %s); use a new session name",
		"session %s began at %s on %s"},

	// trace
	{"the EPCIS event was captured before the cluster upgrade, " +
		"so its error declaration must repeat the original event's content",
		"the event was captured before the upgrade, so its declaration must repeat it"},

	// worklist
	{"query can't be combined with sku or skus; send separate responses",
		"query stands in place of sku and skus; answer them apart"},
	{"a response with a quantity must specify exactly one SKU, but this response specifies %d",
		"a quantity is of exactly one sku, and the answer names %d"},
}

// findReleasedFormat returns the format that levels below feature.PlainTexts use, if it differs from the current format.
func findReleasedFormat(current string) (string, bool) {
	for _, r := range rewordings {
		if r.current == current {
			return r.released, true
		}
	}
	return "", false
}
