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
	Name   string   `json:"name"` // the column's name
	Type   string   `json:"type" enum:"text,day,month,count,money,share,score" doc:"text, day and month are strings, empty if unknown. A count is an integer. The other types are decimal strings. money is in the row's currency. A share (1 is 100 %) or a score cannot be summed, and is null if there is no data"`
	Help   string   `json:"help"` // what the column shows
	Values []string `json:"values,omitempty" doc:"the dimension's possible values in their natural order, if the set is fixed"`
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
	byRating
	byTerm
	byAccount
	byRole
	byCampaign
	bySource
	byMedium
	byAgent
	bySkill
	byCurrency
	byHoldOut
	byVersion
	byMetric
	byArm
	byRule
	byAction
	byFeature
	byFeatureValue
	dimensionCount
)

// noStage is the stage of a customer who has none, or no longer has one.
const noStage = "none"

var stages = append([]string{noStage}, event.Stages...)

// Dimensions lists those of all measures.
var Dimensions = [dimensionCount]Column{
	byPlace:       {"place", TypeText, "A location; for customers, the location of their first touch", nil},
	byCityTier:    {"city_tier", TypeText, "The location's current city tier; for online customers, the tier of their order destination", nil},
	byStoreFormat: {"store_format", TypeText, "The location's current store format", nil},
	byChannel:     {"channel", TypeText, "A channel class; for customers, the channel of their first touch", event.ChannelClasses},
	byDay:         {"day", TypeDay, "A day, such as 2026-11-20; for customers, the day of their first touch", nil},
	byMonth:       {"month", TypeMonth, "A month, such as 2026-11", nil},
	byCohort:      {"cohort", TypeMonth, "The month of a customer's first touch", nil},
	byOrigin:      {"origin", TypeText, "The location where the sale was made", nil},
	byFulfiller:   {"fulfiller", TypeText, "The location that supplied the goods", nil},
	byBrand:       {"brand", TypeText, "A brand; a customer counts for every brand that they have engaged with", nil},
	byCategory:    {"category", TypeText, "A category of products", nil},
	bySKU:         {"sku", TypeText, "A product", nil},
	byStyle:       {"style", TypeText, "The article of which a product is a variant", nil},
	byStage:       {"stage", TypeText, "A customer's highest lifecycle phase, or their phase with the brand", stages},
	byFromStage:   {"from_stage", TypeText, "The lifecycle phase before a transition", stages},
	byToStage:     {"to_stage", TypeText, "The lifecycle phase after a transition", stages},
	bySegment:     {"segment", TypeText, "A segment of the policy; a customer counts in every segment that they belong to", nil},
	byKind:        {"kind", TypeText, "The kind of feedback, or of an account", nil},
	byReason:      {"reason", TypeText, "The reason code of feedback or a return", nil},
	byRating:      {"rating", TypeText, "The rating that a review gives, on the shop's scale", nil},
	byTerm:        {"term", TypeText, "The search term", nil},
	byAccount:     {"account", TypeText, "An attribution account, such as staff:lin", nil},
	byRole:        {"role", TypeText, "The role for which a share of a sale is attributed", event.CreditRoles[:]},
	byCampaign:    {"campaign", TypeText, "A campaign", nil},
	bySource:      {"source", TypeText, "The platform or utm_source of a campaign", nil},
	byMedium:      {"medium", TypeText, "The medium of an advertisement, or of a service contact", nil},
	byAgent:       {"agent", TypeText, "A service agent, or (robot) for the bot", nil},
	bySkill:       {"skill", TypeText, "The skill group, and so the queue, of a service contact", nil},
	byCurrency:    {"currency", TypeText, "The currency of the amounts", nil},
	byHoldOut:     {"hold_out", TypeText, "A hold-out of the actions policy", nil},
	byVersion:     {"version", TypeText, "The version of the actions policy that began a hold-out, or changed it", nil},
	byMetric:      {"metric", TypeText, "The metric by which the arms of a hold-out are compared", []string{metricBuyers, metricPurchases, metricRevenue}},
	byArm:         {"arm", TypeText, "Whether a customer is treated or held out, or was merged during the hold-out", armNames[:]},

	byRule:   {"rule", TypeText, "A rule of the actions policy", nil},
	byAction: {"action", TypeText, "The action that a rule has offered", nil},
	byFeature: {"feature", TypeText,
		"What a response model learns from: tier, phase, channel, trigger, category or trait:NAME", nil},
	byFeatureValue: {"feature_value", TypeText,
		"The value that a feature had when the offer was made, such as gold", nil},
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
