package identity

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// A return or a shipment knows only the identifier at which its purchase arrived. So an identifier remembers the
// other candidates of each order, receipt and case. They have two uses:
//
//   - If the document was passed on, later facts and requests about it take the same way.
//   - If the identifier becomes shared, its home gives the facts back, and they go to the next candidate.

// Document is an order, receipt, case or request that named other identifiers too.
type Document struct {
	Time     state.Time `v:"time"`
	Others   []string   `v:"others"` // the remaining candidates; none if they were erased
	Brand    string     `v:"brand"`
	IsPassed bool       `v:"passed"`  // the document's facts are not stored under this identifier
	Contact  string     `v:"contact"` // the service contact that has asked for its customer
}

const (
	// Limit (customers): Orders, receipts and service cases per identifier, within 400 days, that also name another
	// personal identifier.
	// Beyond (forgets subject_documents): An earlier document is forgotten. If the identifier is or becomes shared, that
	// purchase or its return may be missing from the buyer's profile.
	maxDocuments     = 20_000
	documentLifetime = 400 * state.Day

	// Limit (customers): Orders, receipts and service cases checked per step when erasing a linked identifier.
	// Beyond (steps): The rest follow in later steps.
	documentsPerStep = 200
)

const (
	factOrdered  = "order.placed"
	factSold     = "sale.completed"
	factReturned = "return.received"
	factClaimed  = "coupon.claimed"
	factResolved = "service.resolved"
)

// isFollowUp reports whether a fact gets its identifier from an earlier document.
func isFollowUp(f *event.Fact) bool {
	return f.Source == event.SourceAllocation || f.Kind == factResolved || f.Kind == event.FactSessionEnded
}

// isDerived reports whether a fact sums up other events, and so has no sender of its own.
func isDerived(f *event.Fact) bool {
	return f.Kind == event.FactVisitStarted || f.Kind == event.FactVisitEnded
}

// DocumentOf returns the name of the order, receipt or case that a fact belongs to, or "".
func DocumentOf(f *event.Fact) string {
	switch {
	case f.Case != "" && (f.Kind == event.FactServiceContacted || f.Kind == factResolved):
		return "case:" + f.Case
	case f.Order != "" && (f.Source == event.SourceAllocation || isOrdering(f)):
		return event.OrderSale(f.Order)
	case f.Kind == factSold || f.Kind == factReturned:
		return nameReceipt(f.Receipt, cmp.Or(f.Ordered, f.Time))
	}
	return ""
}

// documentSession says where the identifier's latest click went. The end of its session follows.
const documentSession = "session"

func isClick(f *event.Fact) bool {
	subject, _, _ := strings.Cut(f.Kind, ".")
	return slices.Contains([]string{"product", "cart", "checkout", "promotion"}, subject)
}

func isOrdering(f *event.Fact) bool { return f.Kind == factOrdered || f.Kind == event.FactOrderFailed }

// nameReceipt omits the location, because a return's fact has that of the return.
func nameReceipt(number string, sold state.Time) string {
	return "receipt:" + strconv.FormatInt(int64(sold), 10) + "/" + number
}

func nameEvent(source, id string) string { return "event:" + hashName(source, id) }

// documentOfRequest returns the document whose subject must answer a request, or "".
func documentOfRequest(r *event.CustomerRequest) string {
	switch {
	case r.Claim != nil, r.Routed != nil, r.Inquiry != nil && r.Inquiry.Strongest:
		return nameEvent(r.Source, r.ID)
	case r.Sale == nil:
		return ""
	case strings.HasPrefix(r.Sale.Sale, event.OrderSale("")):
		return r.Sale.Sale
	}
	_, numberAndDay, _ := strings.Cut(r.Sale.Sale, "/") // see [event.ReceiptSale]
	return nameReceipt(numberAndDay[:max(0, strings.LastIndex(numberAndDay, "/"))], r.Time)
}

// noteDocument remembers the other candidates of a fact that this identifier keeps or passes on.
func (tx *txn) noteDocument(m *event.MemberUpdated, isPassed bool) {
	f := m.Fact
	others := slices.DeleteFunc(slices.Clone(m.Route.Others), func(key string) bool { return key == tx.c.Key() })
	others = others[:min(len(others), maxCandidates, max(1, len(tx.guards.keepPersonal(others))))]
	d := Document{Time: f.Time, Others: others, Brand: m.Route.Brand, IsPassed: isPassed}
	if name := DocumentOf(f); name != "" {
		tx.storeDocument(name, d)
	}
	if !isPassed { // nothing else is given back later
		d.Others = nil
	}
	if isClick(f) {
		tx.storeDocument(documentSession, d)
	}
	if f.Kind == event.FactServiceContacted {
		d.Contact = cmp.Or(f.Case, f.ID)
	}
	if f.Kind == factClaimed || f.Kind == event.FactServiceContacted { // a request follows
		tx.storeDocument(nameEvent(f.Source, f.ID), d)
	}
}

func (tx *txn) storeDocument(name string, d Document) {
	documents, c := tx.o.documents, tx.c
	// An identifier that is leaving is about to drop its partners, whose erasure would then miss the document.
	if len(d.Others) == 0 || tx.status.Excluded == Staff || tx.isLeaving() {
		if tx.findDocument(name) != nil {
			documents.Delete(c, name)
		}
		return
	}
	if documents.Count(c) >= maxDocuments && documents.Stored(c, name) == nil {
		operators.CountForgotten(c, "subject_documents", 1)
		following, _ := operators.Seek(c, documents, "", name)
		documents.Delete(c, cmp.Or(following, documents.FirstKeys(c, "", 1)[0]))
	}
	for _, other := range d.Others {
		tx.introduceTo(other)
	}
	tx.status.HasDocuments = true
	documents.Set(c, name, d)
}

// introduceTo makes another candidate a partner even without a link, so that its erasure reaches the documents here.
func (tx *txn) introduceTo(other string) {
	if tx.o.partners.Stored(tx.c, other) != nil {
		return
	}
	if tx.status.Excluded == "" && tx.o.partners.Count(tx.c) < MaxPartners {
		tx.o.partners.Put(tx.c, other, &Partner{})
	}
	tx.o.Pair.Emit(tx.c, other, &event.PairUpdated{Other: tx.c.Key(), Met: true})
}

func (tx *txn) findDocument(name string) *Document {
	if !tx.status.HasDocuments || name == "" {
		return nil
	}
	return tx.o.documents.Stored(tx.c, name)
}

// followDocument sends a later fact or a request to the subject of its document.
func (tx *txn) followDocument(m *event.MemberUpdated) {
	var d *Document
	switch {
	case m.Request != nil:
		d = tx.findDocument(documentOfRequest(m.Request))
	case m.Fact.Kind == event.FactSessionEnded:
		d = tx.findDocument(documentSession)
	default:
		d = tx.findDocument(DocumentOf(m.Fact))
	}
	isHere := d == nil || !d.IsPassed && !tx.hasReleased(d.Brand)
	switch {
	case isHere && m.Request != nil:
		tx.sendRequest(m)
	case isHere:
		if tx.admitEvent(m.Fact.Time, false) {
			tx.sendToHome(m)
		}
	case len(d.Others) == 0 || m.Hops > maxCandidates:
		tx.status.Dropped++
		if m.Request != nil {
			tx.o.Requests.DeliverUnnamed(tx.c, m.Request, cmp.Or(tx.status.Excluded, Erased))
		}
	case !d.IsPassed && m.Fact != nil: // it overtakes the facts that the home is giving back
		m.Route = &event.SubjectRoute{Others: d.Others, Brand: d.Brand}
		tx.passOffer(m)
	default:
		tx.o.Seek.Emit(tx.c, d.Others[0], &event.MemberUpdated{Identifier: d.Others[0], Hops: m.Hops + 1,
			Fact: m.Fact, Request: m.Request, Route: &event.SubjectRoute{Kind: event.RouteFollowUp}})
	}
}

// queueReleased takes a fact that the home has given back, if its document has another candidate.
func (tx *txn) queueReleased(f *event.Fact) {
	if d := tx.findDocument(DocumentOf(f)); d != nil && len(d.Others) > 0 {
		tx.status.Waiting++
		tx.o.released.Put(tx.c, FormatSequence(tx.status.Waiting), f)
		tx.o.releaseSteps.Start(tx.c, "")
	}
}

// offerReleased offers one step of the facts that the home has given back.
func (o *Operator) offerReleased(c operators.Context, _ string) (operators.Progress, error) {
	tx, room := o.beginTxn(c), o.releaseSteps.Limit(c)
	for _, row := range o.released.FirstKeys(c, "", room) {
		if room <= 0 {
			break
		}
		f, _ := o.released.Get(c, row)
		o.released.Delete(c, row)
		room -= 1 + len(f.Items)
		if d := tx.findDocument(DocumentOf(&f)); d != nil && len(d.Others) > 0 {
			tx.passOffer(&event.MemberUpdated{Fact: &f,
				Route: &event.SubjectRoute{Others: d.Others, Brand: d.Brand, KeptByOrder: isOrdering(&f), IsRepeat: true}})
		}
	}
	return operators.MoreIf(o.released.HasRows(c), ""), tx.finishCall()
}

// eraseDocuments makes the documents up to a time forget an erased partner. For this identifier's own key, it deletes
// them.
func (tx *txn) eraseDocuments(key string, until state.Time) {
	if tx.status.HasDocuments {
		tx.o.documentSteps.Continue(tx.c, tx.o.eraseDocumentsFrom(tx.c, key, until, "", true))
	}
}

func (o *Operator) eraseDocumentsFrom(c operators.Context, key string, until state.Time, from string,
	isErasure bool) operators.Progress {
	var names []string
	next := operators.ScanPage(c, o.documents, from, o.documentSteps.Limit(c), func(name string, d *Document) {
		if d.Time <= until && (key == c.Key() || slices.Contains(d.Others, key)) {
			names = append(names, name)
		}
	})
	status, _ := o.status.Get(c, rowStatus)
	for _, name := range names {
		d, _ := o.documents.Get(c, name)
		if isErasure && d.Contact != "" {
			o.EraseContact.Emit(c, d.Contact, &event.ContactErased{Identifier: c.Key()})
		}
		if d.IsPassed && key != c.Key() && d.Others[0] == key {
			d.Others = nil // its returns must not fall to anybody else
		}
		d.Others = slices.DeleteFunc(slices.Clone(d.Others), func(other string) bool { return other == key })
		if key == c.Key() || (!d.IsPassed || status.Excluded == Erased) && len(d.Others) == 0 {
			o.documents.Delete(c, name)
		} else {
			o.documents.Set(c, name, d)
		}
	}
	return operators.MoreIf(next != "", strconv.FormatInt(int64(until), 10)+"\x00"+key+"\x00"+next)
}

func (o *Operator) continueErasingDocuments(c operators.Context, id string) (operators.Progress, error) {
	return o.resumeDocuments(c, id, true)
}

func (o *Operator) continueExpiringDocuments(c operators.Context, id string) (operators.Progress, error) {
	return o.resumeDocuments(c, id, false)
}

func (o *Operator) resumeDocuments(c operators.Context, id string, isErasure bool) (operators.Progress, error) {
	parts := strings.SplitN(id, "\x00", 3)
	until, err := strconv.ParseInt(parts[0], 10, 64)
	if err != nil {
		return operators.Done(), err
	}
	return o.eraseDocumentsFrom(c, parts[1], state.Time(until), parts[2], isErasure), nil
}
