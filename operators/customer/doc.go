// Package customer keeps everything about a person under one key, their home.
//
// A home holds a connected set of identifiers, its members, and the links between them.
// Package identity partitions the members into customers; there can be several, because guards
// refuse some links. A customer's id is derived from their founder, the member that was seen
// first.
//
// Facts, consents and traits are stored with the identifier that brought them, and a customer's
// profile is a fold over their identifiers. A split therefore leaves exactly the state that there
// would be without the merge, except that both sides keep all withdrawals of consent.
// Package profile has the arithmetic: what a fact adds, and the value,
// tier, stages, forecast and interests that follow. This package has the rows, timers and messages.
//
// The key of a home is the smallest key of its members. When two homes are linked, the one
// with the greater key moves to the other; when a home falls apart, each part moves to its own.
// The sides of a split are the exception: they stay in one home (latewithdrawal.go).
// Messages follow a moved identifier in order.
//
// A large home keeps an index, so that an event costs the same at any size, and does work that
// concerns all members in bounded steps. Read large.go before adding a row access anywhere in a home.
//
// A home never writes to a topic and never decides on an offer: [Directory] and package action
// do, keyed by customer id. Package customerstats counts across customers, and package livesegment
// publishes the live segments that homes find. Package holdout counts purchases for the report of lift, and
// package calibration corrects the chance of a purchase. Package brandrecord keeps each brand's own record of a person.
//
// # The parts of a home
//
// Start at [Operator] and txn.go, which passes each message to a part. assemble.go shows what each
// part uses. These take the messages:
//
//	factRecorder        record.go       facts; sightingRecorder notes when a member was seen
//	preferenceRecorder  preference.go   consents and traits
//	linker              link.go         links, guests and invitations
//	requestRouter       request.go      requests that need the customer
//	agentTracker        agent.go        what customer service asks and tells
//	eraser              erase.go        erasures, and shared or staff identifiers
//	retentionChecker    retention.go    finds inactive customers, whom the expirer (expiry.go) deletes
//
// These decide who lives here, and who is one customer:
//
//	roster              roster.go       members, links, and each member's customer
//	partitioner         partition.go    divides a small home into customers
//	regrouper           regroup.go      compares the result with the old customers; merge.go has the cases
//	announcer           announce.go     carries out merges and splits
//	consentGuard        consentguard.go keeps withdrawals across splits; standing.go finds contested members
//	inviter             invite.go       finds the home of a linked identifier
//	mover               move.go         hands members over to another home
//	forwarder           forward.go      sends messages after them
//
// These keep the rows of each member, all of which memberData (memberdata.go) moves and deletes:
//
//	historyStore        history.go      partial, goods and latest facts
//	blockStore          timeline*.go    the older facts of a timeline
//	PurchaseLog         purchaselog.go  the purchases that have left a timeline
//	legacyRows          legacy.go       partial, goods and timeline, as earlier feature levels stored them
//	currencyConverter   money.go        the rates at which amounts were counted
//	consentStore        consent.go      consents and refusals
//	traitStore          trait.go        traits
//	recipientStore      recipient.go    encrypted values, by which other systems know a customer
//	journeyStore        journey.go      touches that may earn a share of a purchase
//	ledgerStore         holdout.go      purchases and merges (holdoutmerge.go) during hold-outs
//	brandKeeper         brands.go       what was done with each brand, by itself
//
// These value and publish a customer:
//
//	factPublisher       record.go       has a customer published after a fact, at once or in a later step
//	publisher           publish.go      runs the others, and triggers actions and bundles
//	profileReader       profile.go      builds the profile, also for queries (query.go) and reports (census.go, past.go)
//	valuer              inactivity.go   the value as of now, and the timer for its decay
//	reporter            report.go       tells the directory, and the counts (counts.go)
//	segmentFollower     segment.go      live segments
//	stateReporter       state.go        the topic of customer states; review.go catches up without an event
//	surveyRequester     chance.go       has the chance of a purchase calibrated
//
// These work only in a large home:
//
//	scheduler           large.go        steps and pauses
//	inbox               inbox.go        messages that wait
//	backlog             task.go         tasks that wait, and members that have arrived (arrival.go)
//	taskRunner          runner.go       runs a task
//	passPlanner         repartition.go  divides the home into customers, as tasks
//	indexer             index.go        builds the index, with runningTotals, stayIndex and linkIndex
//	indexUpdater        incremental.go  changes the index without a pass
package customer

//go:generate go run anabranch.dev/internal/visitgen .
