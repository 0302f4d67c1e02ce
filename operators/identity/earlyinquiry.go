package identity

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// The ledger's inquiry about a sale comes by another way than the sale's fact, and can overtake it. If the buyer gave
// several identifiers, the inquiry waits for the sale's [Document], which says who the subject is.

// inquiryWait is shorter than the ledger's wait for the response.
const inquiryWait = 30 * state.Second

// DescribeSecond returns what a sale's inquiry must know of a buyer's second identifier, or nil if there is none.
func DescribeSecond(c operators.Context, ids []event.Identifier) *event.SecondIdentifier {
	if len(ids) < 2 || c.Level() < feature.Subjects {
		return nil
	}
	sorted := StrongestFirst(ids)
	for i := 1; i < len(sorted); i++ {
		if Compare(&sorted[0], &sorted[i]) != 0 {
			return &event.SecondIdentifier{Type: sorted[i].Type, Brand: findBrand(ids)}
		}
	}
	return nil
}

// inquiryQueue holds the inquiries that have overtaken their sales.
type inquiryQueue struct{ *txn }

func (q inquiryQueue) mustWait(r *event.CustomerRequest) bool {
	if r.Sale == nil || r.Sale.Second == nil {
		return false
	}
	name, second := documentOfRequest(r), r.Sale.Second
	if !r.Sale.Opens {
		return len(q.o.inquiries.FirstKeys(q.c, hashName(name), 1)) > 0
	}
	hasCandidate := (q.status.Excluded == "" || q.status.mayBeStranger(r.Time)) &&
		(q.guards.ClassOf(second.Type) != ClassDevice || q.status.HasSeveralUsers)
	return (hasCandidate || q.isSharedFor(second.Brand)) &&
		!q.status.predatesReturn(r.Time) && q.findDocument(name) == nil
}

func (q inquiryQueue) holdInquiry(r *event.CustomerRequest) {
	prefix := hashName(documentOfRequest(r))
	q.status.Waiting++
	q.o.inquiries.Put(q.c, prefix+FormatSequence(q.status.Waiting), r)
	if r.Sale.Opens {
		q.o.inquiryTimer.Set(q.c, prefix, q.c.LogTime()+inquiryWait)
	}
}

// releaseSale sends on the inquiries about a fact that has just been routed.
func (q inquiryQueue) releaseSale(f *event.Fact) {
	if q.o.inquiries.HasRows(q.c) {
		q.releaseRows(hashName(DocumentOf(f)))
	}
}

func (q inquiryQueue) releaseRows(prefix string) {
	q.o.inquiryTimer.Clear(q.c, prefix)
	for _, row := range q.o.inquiries.Keys(q.c, prefix) {
		r, _ := q.o.inquiries.Get(q.c, row)
		q.o.inquiries.Delete(q.c, row)
		q.followDocument(&event.MemberUpdated{Request: &r})
	}
}

// endInquiryWait handles a sale that has left no document.
func (o *Operator) endInquiryWait(c operators.Context, prefix string) error {
	tx := o.beginTxn(c)
	inquiryQueue{tx}.releaseRows(prefix)
	return tx.finishCall()
}
