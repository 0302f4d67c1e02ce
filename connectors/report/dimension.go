package report

import (
	"slices"
	"time"

	"anabranch.dev/operators/event"
)

// Types of a [Column]. The first three are those of dimensions.
const (
	TypeText  = "text"
	TypeDay   = "day"
	TypeMonth = "month"
	TypeCount = "count"
	TypeMoney = "money"
	TypeShare = "share"
	TypeScore = "score"
)

// Column describes a dimension or a figure.
type Column struct {
	Name   string   `json:"name"`
	Type   string   `json:"type" enum:"text,day,month,count,money,share,score" doc:"text, day and month are strings, empty if unknown. A count is an integer. The others are decimal strings: money is in the row's currency; a share (1 is 100 %) or a score can't be summed, and is null if nothing is behind it"`
	Help   string   `json:"help"`
	Values []string `json:"values,omitempty" doc:"all that a dimension can have, in their natural order, if they are fixed"`
}

// IsFigure reports whether the column holds numbers.
func (c *Column) IsFigure() bool {
	return c.Type != TypeText && c.Type != TypeDay && c.Type != TypeMonth
}

// findLayout returns how a day or a month is written, and "" for any other column.
func (c *Column) findLayout() string {
	switch c.Type {
	case TypeDay:
		return time.DateOnly
	case TypeMonth:
		return monthLayout
	}
	return ""
}

// dimension is a position in [Dimensions].
type dimension int

const (
	byPlace dimension = iota
	byCityTier
	byStoreFormat
	byChannel
	byDay
	byMonth
	byCohort
	byOrigin
	byFulfiller
	byBrand
	byCategory
	bySKU
	byStyle
	byStage
	byFromStage
	byToStage
	bySegment
	byKind
	byReason
	byTerm
	byAccount
	byRole
	byCurrency
	byHoldOut
	byVersion
	byMetric
	byArm
	dimensionCount
)

// noStage is the stage of a customer who has none, or no longer has one.
const noStage = "none"

var stages = append([]string{noStage}, event.Stages...)

// Dimensions lists those of all measures.
var Dimensions = [dimensionCount]Column{
	byPlace:       {"place", TypeText, "A location; of customers, that of their first touch", nil},
	byCityTier:    {"city_tier", TypeText, "The tier that the place has now", nil},
	byStoreFormat: {"store_format", TypeText, "The format that the place has now", nil},
	byChannel:     {"channel", TypeText, "A channel class; of customers, that of their first touch", event.ChannelClasses},
	byDay:         {"day", TypeDay, "A day, such as 2026-11-20; of customers, that of their first touch", nil},
	byMonth:       {"month", TypeMonth, "A month, such as 2026-11", nil},
	byCohort:      {"cohort", TypeMonth, "The month of a customer's first touch", nil},
	byOrigin:      {"origin", TypeText, "The location where a sale was taken", nil},
	byFulfiller:   {"fulfiller", TypeText, "The location that the goods left", nil},
	byBrand:       {"brand", TypeText, "A brand; a customer counts for each that they have engaged with", nil},
	byCategory:    {"category", TypeText, "A category of products", nil},
	bySKU:         {"sku", TypeText, "A product", nil},
	byStyle:       {"style", TypeText, "The article of which a product is a variant", nil},
	byStage:       {"stage", TypeText, "A customer's highest stage, or that with the brand", stages},
	byFromStage:   {"from_stage", TypeText, "The stage before a move", stages},
	byToStage:     {"to_stage", TypeText, "The stage after a move", stages},
	bySegment:     {"segment", TypeText, "A segment of the policy; a customer counts for each that they are in", nil},
	byKind:        {"kind", TypeText, "The kind of feedback, or of an account", nil},
	byReason:      {"reason", TypeText, "The code that feedback or a return gives as its reason", nil},
	byTerm:        {"term", TypeText, "What was searched for", nil},
	byAccount:     {"account", TypeText, "An account of credit, such as staff:lin", nil},
	byRole:        {"role", TypeText, "The role in which a sale is credited", event.CreditRoles[:]},
	byCurrency:    {"currency", TypeText, "The currency of the amounts", nil},
	byHoldOut:     {"hold_out", TypeText, "A hold-out of the actions policy", nil},
	byVersion:     {"version", TypeText, "The version of the actions policy that began a hold-out, or changed it", nil},
	byMetric:      {"metric", TypeText, "What the arms of a hold-out are compared by", []string{metricBuyers, metricPurchases, metricRevenue}},
	byArm:         {"arm", TypeText, "The side of a hold-out that a customer is on, unless they have merged during it", armNames[:]},
}

// fact gives each dimension its value. The tier, the format and the month follow from the place and the day.
type fact [dimensionCount]string

// byPlaceAndDay returns these two dimensions, those that follow from them, and some more.
func byPlaceAndDay(more ...dimension) []dimension {
	return slices.Concat([]dimension{byPlace, byCityTier, byStoreFormat, byDay, byMonth}, more)
}

func nameDimensions(list []dimension) []string {
	names := make([]string, len(list))
	for i, d := range list {
		names[i] = Dimensions[d].Name
	}
	return names
}
