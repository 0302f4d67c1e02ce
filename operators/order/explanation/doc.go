// Package explanation packs the reasons for a decision into a few bytes, and expands them for a reader.
//
// Every decision is explained and kept for a week, and hardly any is looked at. So a [Writer] stores only facts, the
// numbers that sourcing has seen, and all that can be derived from them is left to [Decision.Render]: totals,
// rankings and sentences. The package reads no rows and knows an order only as a [Subject].
//
// The facts are replicated state. What a released level writes never changes, and all layouts stay readable.
// Damaged facts give a poor explanation, never a panic.
//
// Start at [Writer.WritePlan].
//
// # Layout
//
// This is the layout from feature.CompactOrders on; legacy_facts.go has the two before it. x… is a list, and
// [x] is optional. All that has no rule of its own is an int.
//
//	int, uint  a varint of encoding/binary
//	string     a uint length, and the bytes
//	word       a uint below 16, for a frequent string; or 16 + the length, and the bytes
//	name       a byte: 3 bits for how many bytes it shares with the name before, and 5 for how many follow.
//	           31 stands for a uint that comes next. Then those bytes
//	price      an int: whole cents times 2, or else the decimal times 2, plus 1
//	place      an index among the listed places; or -1, and the location as a string
//	terms      a byte whose bit i says that number i differs from that of the last terms, and an int with the
//	           difference for each such bit. A list begins with zeros. Bits 5 to 7 may be flags instead
//
// A decision's row has its summary, its plan and its first lines. Further lines have rows of their own.
//
//	row      = id  because:word  terms  terms  length:uint  plan  [lines]
//	id       = a uint length and the bytes that the id spells in hex; or 0, and the id as a string
//	terms    = attempt, round, time since the order, failed + 2 × currency, policy, decimals
//	terms    = shipping, handling:price, split:price, capacity, acceptance, rules, opportunity, markdown
//
// The currency is 0 for the order's, and otherwise its three letters.
//
//	plan     = -2-notes  count name…  compared pruned wanted filled cost  split:price  per-km
//	           places  plans  [-unasked bound]  more [fills cost]  [rules [bids]]
//	places   = count chosen-index…  run…
//	run      = length  terms  [why:word]  metres…
//	terms    = shipping:price, capacity, handling:price, acceptance, fills, free parcels
//	plans    = alone  count {filled cost count place…}…
//	rules    = count {name:string cost}…  count {place-index rule-index}…
//	bids     = a uint for each listed place that fills anything, then for each plan of several places
//
// notes is 1 if the plan is proven optimal and 2 if it is not, plus 4 if the order has another parcel. A flag of a run's
// terms says that its places have open parcels.
//
// The listed places are in order of location. Neighbours with the same terms form a run, and each place's metres
// are a difference from the place before. alone is how many of the best candidates are a plan each, which their
// terms describe. more counts the places that could fill something and were no candidates; fills and cost are
// those of the last candidate, and so bound theirs. unasked counts the places with stock that a search has left out, and
// bound is the least that one of them would cost alone, or -1 if none could serve the order.
//
//	lines    = -2  line…
//	line     = number  sku:string  quantity  outcome:word  reason:word  count {place pool:word quantity}…
//	           shown  omitted  [bid:uint…]  offers
//
// If the offers have bid prices, the bits of omitted are inverted. offers.go has the layout of offers.
package explanation

//go:generate go run anabranch.dev/internal/visitgen .
