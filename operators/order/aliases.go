package order

import (
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/explanation"
	"anabranch.dev/operators/order/importmark"
	"anabranch.dev/operators/order/intake"
	"anabranch.dev/operators/order/orderrow"
	"anabranch.dev/operators/order/sourcing"
	"anabranch.dev/operators/order/terms"
	"anabranch.dev/operators/order/till"
	"anabranch.dev/operators/order/trade"
)

// These are the types of stored rows.
type (
	Head         = orderrow.Head
	Extras       = orderrow.Extras
	Small        = orderrow.Small
	Line         = orderrow.Line
	ReservedPart = orderrow.ReservedPart
	FormerPart   = orderrow.FormerPart
	Demand       = orderrow.Demand
	Resource     = orderrow.Resource
	Plan         = orderrow.Plan
	Search       = orderrow.Search
	ShadowChoice = orderrow.ShadowChoice
	QuoteState   = orderrow.QuoteState
	Parcel       = orderrow.Parcel
	Rejection    = orderrow.Rejection
	Progress     = orderrow.Progress
	Version      = orderrow.Version
	Deliveries   = orderrow.Deliveries
)

// These are the types that answer a [Question].
type (
	State       = orderrow.State
	PickupState = orderrow.PickupState
)

// These are the states of an order.
const (
	Starting  = orderrow.Starting
	Taking    = orderrow.Taking
	Asking    = orderrow.Asking
	Measuring = orderrow.Measuring
	Holding   = orderrow.Holding
	Importing = orderrow.Importing
	Decided   = orderrow.Decided
)

// These say how an order was imported.
const (
	ImportedPast = orderrow.ImportedPast
	ImportedOpen = orderrow.ImportedOpen
)

// These are the types of explanations.
type (
	Decision        = explanation.Decision
	DecisionRow     = explanation.DecisionRow
	PlanCost        = explanation.PlanCost
	PlaceTerms      = explanation.PlaceTerms
	LineExplanation = explanation.LineExplanation
	LineOffered     = explanation.LineOffered
)

// RuleCost is what a rule of the policy adds to a parcel.
type RuleCost = sourcing.RuleCost

// These are the types that orders share with till sales.
type (
	Document  = intake.Document
	GoodsLine = trade.GoodsLine
)

// CodeImportConflict refuses a row that contradicts what the cluster has under its number.
const CodeImportConflict = importmark.CodeImportConflict

// These are the types of events that are yet to be applied, and the parts that keep them.
type (
	Parked      = intake.Parked
	Edit        = terms.ParkedEdit
	parking     = intake.Parking
	documentLog = intake.DocumentLog
)

// These are the constants of events that wait.
const (
	CodeTooManyParked   = intake.CodeTooManyParked
	OrphanTimeout       = intake.OrphanTimeout
	OrphanReturnTimeout = intake.OrphanReturnTimeout
)

// These are the types of till sales.
type (
	Sales          = till.Sales
	SaleItem       = till.SaleItem
	Receipt        = till.Receipt
	ReceiptContent = till.ReceiptContent
	LineNote       = till.LineNote
	ReturnClaimed  = till.ReturnClaimed
	ReturnMatched  = till.ReturnMatched
)

// These are the constants of till sales.
const (
	ReceiptLifetime    = till.ReceiptLifetime
	CodeReceiptReused  = till.CodeReceiptReused
	CodeReceiptUnknown = till.CodeReceiptUnknown
)

// ReceiptKey is [till.ReceiptKey].
func ReceiptKey(e *event.SaleCompleted) string { return till.ReceiptKey(e) }
