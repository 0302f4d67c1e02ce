package order

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/order/counting"
	"anabranch.dev/operators/order/deadline"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/statistics/journal"
)

// This file hands each part the ports and the other parts that it needs.

// declareMore binds the parts that need no open order. [Allocation.Declare] calls it once the ports are declared.
func (o *Allocation) declareMore(*operators.Declaration) {
	o.rankResponder.allocation = o
	isDecided := func(r operators.Reader) bool {
		head := o.heads.Stored(r, orderrow.HeadKey)
		return head != nil && head.Expand().Phase == orderrow.Decided
	}
	o.parking = intake.Parking{IsDecided: isDecided, Rows: o.parked, Steps: o.parkedSteps, Timer: o.resumeSteps.Timer, OrphanTimer: o.orphanTimer}
	o.documentLog = intake.DocumentLog{Parking: &o.parking, Rows: o.documents}
	o.decisionLog = decisionLog{decisions: o.decisions, explanations: o.explanations, deliveries: o.deliveries,
		legacyDecisions: o.legacyDecisions}
	reports := journal.Ports{Sender: "orders", Journal: o.Journal, Fulfilment: o.Fulfilment, Sums: o.Statistics, Locations: o.Locations, Products: o.Products}
	o.returnBooker = returnBooker{documentLog: &o.documentLog, MoveGoods: o.MoveGoods, ClaimReturn: o.ClaimReturn,
		TotalsAdded: o.TotalsAdded, Reports: reports, Locations: o.Locations, Products: o.Products, Policies: o.Policies}
	tables := orderrow.Tables{Heads: o.heads, Lines: o.lineRows, Demands: o.demandRows, Resources: o.resourceRows,
		Plans: o.plans, Searches: o.searches, Versions: o.versions, Progress: o.progress, History: o.history}
	inspector := deadline.Inspector{Misses: o.misses, Progress: o.progress, ListDeadlines: o.reader.listDeadlines}
	o.reader = reader{tables: tables, parking: &o.parking, decisionLog: &o.decisionLog, inspector: inspector, Policies: o.Policies,
		deadlines: deadline.Planner{Locations: o.Locations, Services: o.Services, Misses: o.misses}}
	o.shipmentList = shipmentList{parking: &o.parking, decisionLog: &o.decisionLog, documents: o.documents,
		shipments: o.shipments, tracking: o.tracking}
	o.returnList = returnList{parking: &o.parking, returns: o.returnRows}
	o.reader.shipmentList, o.reader.returnList = &o.shipmentList, &o.returnList
	o.lister = lister{decisionLog: &o.decisionLog, inspector: inspector, tables: tables,
		shippers: o.shippers, buyerKeys: o.buyerKeys, rejections: o.rejections}
	o.bindFulfilmentOrders(o)
}

// bindParts binds the parts of an empty order, once for all calls.
func (o *Order) bindParts(a *Allocation) {
	c := &o.call
	c.Locations, c.Products, c.Policies = a.Locations, a.Products, a.Policies
	o.rows.Bind(&c.head, a.reader.tables)
	o.parking, o.expiryTimer, o.interceptor = &a.parking, a.expiryTimer, a.Interceptor
	o.shared = sharedCache{call: c, DemandMap: a.DemandMap}
	o.shared.data.network = sourcing.Network{Locations: a.Locations, Products: a.Products, Services: a.Services, Rates: a.Rates,
		Acceptances: a.Acceptances, LowScores: a.LowScores}
	o.shared.data.network.Atlas.Locations, o.shared.data.network.Atlas.Numbers = a.Locations, a.Numbers
	o.shared.data.deadlines = a.reader.deadlines
	o.shared.data.network.Atlas.Deletions = a.Deletions
	o.consignments = consignmentBook{rows: &o.rows, goods: a.consigned, parcels: a.parcels, progress: a.progress, Moved: a.Consign}

	o.coupons, o.fulfilmentOrders = &a.Coupons, &a.FulfilmentOrders
	o.totals = totalSender{call: c, TotalsAdded: a.TotalsAdded}
	o.changes = changeLog{call: c, Changed: a.Changed, history: a.history, parcelEntries: a.parcelEntries}
	o.notifier = notifier{call: c, parking: &a.parking, BuyerNotified: a.BuyerNotified, Activity: a.Activity,
		OrderChanged: a.OrderChanged, buyerKeys: a.buyerKeys, buyers: a.buyers}
	o.reporter = reporter{call: c, Demand: a.Demand, Stated: a.Stated, PlaceObserved: a.PlaceObserved,
		shippers: a.shippers, Sampled: a.Sampled, buyerKeys: a.buyerKeys, deliveries: a.deliveries,
		decisions: a.decisions,
		counter: counting.Counter{Shared: &o.shared, Rows: &o.rows, Deliveries: a.deliveries, Verdicts: a.verdicts,
			Delays: a.delays, Lapses: a.lapses,
			Writer: journal.Writer{Ports: a.returnBooker.Reports}}}
	o.releaser = releaser{call: c, Unreserved: a.Unreserved, ReleaseStock: a.ReleaseStock,
		SettleStock: a.SettleStock, AskBackorder: a.AskBackorder, ReleaseCapacity: a.ReleaseCapacity,
		SettleCapacity: a.SettleCapacity, Released: a.Released, PlaceServed: a.PlaceServed, parcels: a.parcels,
		expiryTimer: a.expiryTimer, reporter: &o.reporter}
	o.watcher = watcher{call: c, misses: a.misses, progress: a.progress, expiryTimer: a.expiryTimer}

	o.requester = requester{call: c, AskStock: a.AskStock, HoldStock: a.HoldStock, DecideStock: a.DecideStock,
		ReleaseStock: a.ReleaseStock, AskCapacity: a.AskCapacity, HoldCapacity: a.HoldCapacity,
		DecideCapacity: a.DecideCapacity, ReleaseCapacity: a.ReleaseCapacity, parcels: a.parcels}
	o.planner = planner{call: c, Compared: a.Compared}
	for i := range o.planner.attempts {
		o.planner.attempts[i] = attempt{rows: &o.rows, shared: &o.shared, parcels: a.parcels, rejections: a.rejections,
			earlierDates: a.deliveries}
	}
	o.decision = decision{totals: &o.totals, notifier: &o.notifier, reporter: &o.reporter, releaser: &o.releaser,
		requester: &o.requester, parking: &a.parking, Reserved: a.Reserved, DecideStock: a.DecideStock,
		AskBackorder: a.AskBackorder, DecideCapacity: a.DecideCapacity, Resume: a.Resume, Decided: a.Decided,
		DecisionFailed: a.DecisionFailed, decisionLog: a.decisionLog,
		orderTimer: a.orderTimer, stepTimer: a.steps.Timer, expiryTimer: a.expiryTimer,
		promiseTimer: a.promiseTimer, furtherIDs: a.furtherIDs, changes: &o.changes, watcher: &o.watcher}
	o.saga = saga{call: c, notifier: &o.notifier, requester: &o.requester, planner: &o.planner,
		decision: &o.decision, Resume: a.Resume, orderTimer: a.orderTimer, steps: &a.steps}

	o.matcher = matcher{call: c, documentLog: &a.documentLog, removals: a.removals}
	o.versionLog = versionLog{call: c, sentLines: a.sentLines, parking: &a.parking, documentLog: &a.documentLog,
		documents: a.documents, versions: a.versions}
	o.canceller = canceller{call: c, totals: &o.totals, notifier: &o.notifier, releaser: &o.releaser,
		matcher: &o.matcher, reporter: &o.reporter}
	o.handover = handover{call: c, changes: &o.changes, releaser: &o.releaser, saga: &o.saga,
		versionLog: &o.versionLog, canceller: &o.canceller, documentLog: &a.documentLog, AskHandover: a.AskHandover,
		HandOver: a.HandOver, MoveStock: a.MoveStock, documents: a.documents}
	o.placer = placer{call: c, totals: &o.totals, saga: &o.saga, handover: &o.handover, Counted: a.Counted,
		Services: a.Services}
	o.editor = editor{call: c, totals: &o.totals, changes: &o.changes, notifier: &o.notifier, releaser: &o.releaser,
		saga: &o.saga, matcher: &o.matcher, handover: &o.handover, rejections: a.rejections, versions: a.versions,
		removals: a.removals, promiseTimer: a.promiseTimer, watcher: &o.watcher, reporter: &o.reporter}
	o.picking = picking{call: c, changes: &o.changes, reporter: &o.reporter, releaser: &o.releaser,
		consignments: &o.consignments, watcher: &o.watcher, progress: a.progress}
	o.shipping = shipping{call: c, totals: &o.totals, changes: &o.changes, notifier: &o.notifier,
		reporter: &o.reporter, releaser: &o.releaser, matcher: &o.matcher, documentLog: &a.documentLog,
		watcher: &o.watcher, consignments: &o.consignments, SettleCapacity: a.SettleCapacity, parcels: a.parcels}
	o.voider = voider{call: c, totals: &o.totals, changes: &o.changes, notifier: &o.notifier, reporter: &o.reporter,
		saga: &o.saga, matcher: &o.matcher, documentLog: &a.documentLog, decisionLog: &a.decisionLog,
		releaser: &o.releaser, consignments: &o.consignments, MoveGoods: a.MoveGoods, documents: a.documents}
	o.returns = orderReturns{call: c, totals: &o.totals, notifier: &o.notifier, reporter: &o.reporter,
		matcher: &o.matcher, returnBooker: &a.returnBooker}
	o.shipmentLog = shipmentLog{call: c, shipmentList: &a.shipmentList, documentLog: &a.documentLog,
		consignments: &o.consignments}
	o.shipping.shipmentLog, o.voider.shipmentLog = &o.shipmentLog, &o.shipmentLog
	o.returns.parking, o.returns.returnList = &a.parking, &a.returnList
	o.reallocator = reallocator{call: c, totals: &o.totals, changes: &o.changes, releaser: &o.releaser,
		saga: &o.saga, matcher: &o.matcher, AskBackorder: a.AskBackorder, PlaceServed: a.PlaceServed,
		reporter: &o.reporter, rejections: a.rejections, expiryTimer: a.expiryTimer}
	o.mover = mover{call: c, saga: &o.saga}
	o.intervener = intervener{call: c, changes: &o.changes, releaser: &o.releaser, mover: &o.mover,
		watcher: &o.watcher, picking: &o.picking}
	o.enforcer = enforcer{watcher: &o.watcher, changes: &o.changes, mover: &o.mover, parking: &a.parking, Alert: a.Alert,
		AlertRegistered: a.AlertRegistered, PlaceServed: a.PlaceServed, PlaceObserved: a.PlaceObserved}
	o.pastSales = pastSales{call: c, marks: &a.Marks, counter: &o.reporter.counter}
	o.importer = importer{call: c, totals: &o.totals, changes: &o.changes, sales: &o.pastSales,
		notifier: &o.notifier, reporter: &o.reporter, matcher: &o.matcher, placer: &o.placer, returns: &o.returns,
		parking: &a.parking, documentLog: &a.documentLog, returnBooker: &a.returnBooker, TotalsAdded: a.TotalsAdded,
		Counted: a.Counted, ImportHold: a.ImportHold, PastDemand: a.PastDemand, marks: &a.Marks,
		shortages: a.shortages, expiryTimer: a.expiryTimer, shipmentLog: &o.shipmentLog}

	o.ranker = ranker{call: c, RankStock: a.RankStock}
	o.decision.ranker, o.picking.ranker, o.importer.ranker = &o.ranker, &o.ranker, &o.ranker
}
