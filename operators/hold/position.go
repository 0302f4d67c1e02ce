package hold

import "anabranch.dev/operators/event"

// Position divides the units of one shelf. Rows and answers convert to it, so that all agree on which units are free,
// and which can be promised. It is never stored.
//
// Its results are negative where the deductions exceed what is on hand.
//
// Conversions return pointers. Once they are inlined, the compiler reads the row's own fields and allocates nothing,
// whereas it would copy a value of this size for each method.
type Position struct {
	OnHand      int64
	Reserved    int64
	Withheld    int64
	SafetyStock int64
	// InDoubt is not promised because the book is not trusted. It covers the units that were not found or whose tags
	// are missing, which may be the same units, and the discount for low confidence.
	InDoubt int64
	// NotFound is what the location could not find for an order. Of all doubts, only this one lowers [Position.Free].
	NotFound int64
}

// PositionOf converts an answer to an order. That has the units in doubt inside its safety stock, and no NotFound.
func PositionOf(at *event.Available) *Position {
	return &Position{OnHand: at.OnHand, Reserved: at.Reserved, Withheld: at.Withheld, SafetyStock: at.SafetyStock}
}

// Unsellable sums the units in states that no order may take.
func (p *Position) Unsellable() int64 { return p.Withheld }

// Unclaimed returns the units that are neither unsellable nor reserved according to the book.
func (p *Position) Unclaimed() int64 { return p.OnHand - p.Unsellable() - p.Reserved }

// Free returns the unclaimed units that can be picked. They include the safety stock, which only guards new promises.
func (p *Position) Free() int64 { return p.Unclaimed() - p.NotFound }

// Reservable returns how many units may be reserved in all.
func (p *Position) Reservable() int64 { return p.OnHand - p.Unsellable() - p.SafetyStock - p.InDoubt }

// Promisable returns how many more units may be reserved: OnHand less all [Position.Deductions].
func (p *Position) Promisable() int64 { return p.Reservable() - p.Reserved }

// Deduction is a number of units that are on hand, but cannot be promised.
type Deduction struct {
	Name  string
	Units int64
}

// The names of deductions. The reasons of decisions store them, so they never change.
const (
	DeductionReserved = "reserved"
	DeductionWithheld = "withheld"
	DeductionSafety   = "safety"
	DeductionInDoubt  = "in doubt"
)

// Deductions lists all deductions in the order in which they are shown, including those of 0 units.
func (p *Position) Deductions() []Deduction {
	return []Deduction{
		{DeductionReserved, p.Reserved},
		{DeductionWithheld, p.Withheld},
		{DeductionSafety, p.SafetyStock},
		{DeductionInDoubt, p.InDoubt},
	}
}
