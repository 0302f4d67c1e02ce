package retail

import "slices"

// releasedNames are the stages and tables that releases have stored rows under. They are
// spelled out so that renaming a constant does not rename them. A release adds its new ones.
var releasedNames = []string{
	"reference", "reference/latest", "reference/indexed", "reference/broadcast:locations", "reference/broadcast:products",
	"reference/broadcast:prices", "reference/broadcast:staff", "reference/broadcast:readers", "reference/broadcast:beacons",
	"reference/broadcast:districts", "reference/broadcast:surveys", "reference/broadcast:items", "reference/broadcast:owners",
	"policy", "policy/history", "policy/newest", "policy/shadows", "policy/differences", "policy/broadcast:policies",
	"inventory", "inventory/claims", "inventory/closed_claims", "inventory/claim_queue", "inventory/decided_claims",
	"inventory/shelves", "inventory/movements", "inventory/finds", "inventory/accounts", "inventory/documents",
	"inventory/transfers", "inventory/inbound", "inventory/backorders", "inventory/backorder_turns", "inventory/woken_backorders",
	"inventory/backlog", "inventory/conditions", "inventory/askers", "inventory/unmet_demand", "inventory/watchers",
	"capacity", "capacity/claims", "capacity/closed_claims", "capacity/claim_queue", "capacity/decided_claims",
	"capacity/days", "capacity/documents",
	"allocation", "allocation/heads", "allocation/buyers", "allocation/lines", "allocation/demands", "allocation/resources",
	"allocation/plans", "allocation/parcels", "allocation/rejections", "allocation/documents", "allocation/parked",
	"allocation/decisions", "allocation/explanations",
	"receipt", "receipt/receipts",
	"totals", "totals/totals",
	"acceptance", "acceptance/days", "acceptance/broadcast:acceptances",
	"request", "request/contents",
	"visit", "visit/tracks", "visit/stays", "visit/evidence", "visit/erasures",
	"tag", "tag/tries",
	"fitting", "fitting/persons", "fitting/helped", "fitting/waiting", "fitting/tallies",
	"trail", "trail/sessions", "trail/cases", "trail/orders", "trail/erasures",
	"case", "case/cases", "case/orders",
	"identifier", "identifier/place", "identifier/partners", "identifier/waiting", "identifier/traces", "identifier/descriptions",
	"block", "block/candidates", "block/given_up",
	"customer", "customer/members", "customer/links", "customer/partials", "customer/timeline", "customer/consents",
	"customer/moved", "customer/passing", "customer/faded",
	"directory", "directory/entries",
	"action", "action/heads", "action/waiting", "action/causes", "action/alerts", "action/others", "action/reminders",
	"action/portraits",
	"alert", "alert/owners", "alert/early",
	"propensity", "propensity/days", "propensity/names", "propensity/broadcast:propensities",
	"bestseller", "bestseller/counts", "bestseller/broadcast:bestsellers",
	"orders", "orders/days",
	"stages", "stages/flows",

	// Since 3ce3296.
	"reference/broadcast:gates", "reference/broadcast:sites", "inventory/listing", "inventory/observations",
	"inventory/unseen", "inventory/supplies", "allocation/versions", "allocation/removals", "receipt/contents", "tag/place",
	"tag/sightings", "tag/mark", "tag/fact", "tag/deleted_fact", "trail/assisted_at", "customer/goods", "customer/large",
	"customer/tasks", "customer/inbox", "customer/arrivals", "customer/summaries", "customer/totals", "customer/evicted",
	"customer/latest_consents", "customer/stays", "customer/awaited", "customer/withdrawn", "action/reviews",
	"reader", "reader/clock", "reader/antennas", "reader/sessions", "reader/parked", "reader/parking",
	"bucket", "bucket/total", "bucket/present", "bucket/vanished", "bucket/homes", "bucket/counts", "bucket/rounds",
	"bucket/sweep",
	"tagfact",
	"checkout", "checkout/marks", "checkout/stays",
	"gate", "gate/sales", "gate/freight", "gate/passages", "gate/incidents", "gate/suspects", "gate/docked", "gate/loads",
	"gate/lots", "gate/load_lots", "gate/unmatched", "gate/deliveries", "gate/lines", "gate/broadcast:heard",
	"shelf", "shelf/items", "shelf/differences", "shelf/present", "shelf/joins", "shelf/unknown", "shelf/categories",
	"shelf/tallies", "shelf/distributions",
	"count", "count/items", "count/differences", "count/count", "count/tags", "count/tallies", "count/zones", "count/answers",
	"count/expected",
	"census", "census/first",
	"proposal", "proposal/heads", "proposal/places", "proposal/demands",
	"catchment", "catchment/nearest", "catchment/searches",
	"campaign", "campaign/versions", "campaign/broadcast:campaigns",
	"epcis_event", "epcis_event/status", "epcis_event/declarations", "epcis_event/batches",
	"epcis_object", "epcis_object/moves", "epcis_object/links", "epcis_object/placement", "epcis_object/batches",
	"epcis_booking", "epcis_booking/shares", "epcis_booking/total",
	"epcis_archive", "epcis_archive/entries", "epcis_archive/pieces", "epcis_archive/announced",
	"epcis_index", "epcis_index/rows", "epcis_index/job",
}

// inputsOfLevel4 are the event types that were taken up to feature level 4. Any other needs level 5.
var inputsOfLevel4 = []string{
	"order.placed", "order.cancelled", "order.shipped", "order.rejected", "sale.completed", "return.received", "stock.counted",
	"stock.received", "stock.transferred", "stock.adjusted", "stock.withheld", "stock.released", "stock.asked", "location",
	"product", "price", "reader", "beacon", "survey", "district", "staff", "policy.published", "tag.read", "beacon.ping",
	"product.searched", "product.listed", "product.clicked", "product.viewed", "product.favourited", "product.unfavourited",
	"product.shared", "product.reviewed", "cart.added", "cart.removed", "cart.viewed", "checkout.started", "promotion.viewed",
	"promotion.clicked", "identity.linked", "identity.split", "identity.described", "consent.changed", "subject.erased",
	"staff.assisted", "code.scanned", "service.contacted", "service.resolved", "social.posted", "social.followed",
	"social.shared", "ad.shown", "feedback.given", "coupon.claimed", "coupon.redeemed", "alert.acknowledged", "alert.outcome",
	"request.made",
}

// inputsOfLevel5 are the event types that release 3ce3296 takes. Any other needs level 6.
var inputsOfLevel5 = slices.Concat(inputsOfLevel4, []string{
	"tags.read", "tag", "count.started", "count.ended", "campaign", "epcis.event", "epcis.job",
})
