package customer

import (
	"anabranch.dev/operators"
)

// view is the parts that reading a home needs. Queries and a [Census] have one of their own, without a context,
// so that a write would panic. A [txn] has one too, and adds the parts that only calls need.
type view struct {
	call

	stays      stayIndex
	legacy     legacyRows
	blocks     blockStore
	histories  historyStore
	totals     runningTotals
	consents   consentStore
	traits     traitStore
	ledgers    ledgerStore
	recipients recipientStore
	profiles   profileReader
	states     stateReader
	backlog    backlog
	forwarder  forwarder
}

// newView begins a query. To build profiles it must also load their policies.
func (o *Operator) newView(r operators.Reader) *view {
	v := new(view)
	v.assemble(o)
	v.r, v.large = r, o.large.Stored(r, "")
	return v
}
