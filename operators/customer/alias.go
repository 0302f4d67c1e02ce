package customer

import (
	"anabranch.dev/operators/customer/customerstats"
	"anabranch.dev/operators/customer/livesegment"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// These names of the child packages are offered here too, for programs that import only this package.

type (
	// AnonymousOrders is [profile.AnonymousOrders].
	AnonymousOrders = profile.AnonymousOrders
	// Brand is [profile.Brand].
	Brand = profile.Brand
	// CartChange is [profile.CartChange].
	CartChange = profile.CartChange
	// Case is [profile.Case].
	Case = profile.Case
	// Category is [profile.Category].
	Category = profile.Category
	// ChannelUse is [profile.ChannelUse].
	ChannelUse = profile.ChannelUse
	// Conversions is [profile.Conversions].
	Conversions = profile.Conversions
	// DayConversion is [profile.DayConversion].
	DayConversion = profile.DayConversion
	// Days is [profile.Days].
	Days = profile.Days
	// Destination is [profile.Destination].
	Destination = profile.Destination
	// Evicted is [profile.Evicted].
	Evicted = profile.Evicted
	// FactBlock is [profile.FactBlock].
	FactBlock = profile.FactBlock
	// Goods is [profile.Goods].
	Goods = profile.Goods
	// History is [profile.History].
	History = profile.History
	// Inactivity is [profile.Inactivity].
	Inactivity = profile.Inactivity
	// PackedGoods is [profile.PackedGoods].
	PackedGoods = profile.PackedGoods
	// PartialProfile is [profile.PartialProfile].
	PartialProfile = profile.PartialProfile
	// Points is [profile.Points].
	Points = profile.Points
	// Purchase is [profile.Purchase].
	Purchase = profile.Purchase
	// SKU is [profile.SKU].
	SKU = profile.SKU
	// StoreVisit is [profile.StoreVisit].
	StoreVisit = profile.StoreVisit
	// ValueRules is [profile.ValueRules].
	ValueRules = profile.ValueRules
	// Week is [profile.Week].
	Week = profile.Week
)

type (
	// Flow is [customerstats.Flow].
	Flow = customerstats.Flow
	// OrderCounts is [customerstats.OrderCounts].
	OrderCounts = customerstats.OrderCounts
	// OrderDay is [customerstats.OrderDay].
	OrderDay = customerstats.OrderDay
	// OrdersAnswer is [customerstats.OrdersAnswer].
	OrdersAnswer = customerstats.OrdersAnswer
	// OrdersQuestion is [customerstats.OrdersQuestion].
	OrdersQuestion = customerstats.OrdersQuestion
	// StageCount is [customerstats.StageCount].
	StageCount = customerstats.StageCount
	// StageCounts is [customerstats.StageCounts].
	StageCounts = customerstats.StageCounts
	// StagesAnswer is [customerstats.StagesAnswer].
	StagesAnswer = customerstats.StagesAnswer
	// StagesQuestion is [customerstats.StagesQuestion].
	StagesQuestion = customerstats.StagesQuestion
)

type (
	// Membership is [livesegment.Membership].
	Membership = livesegment.Membership
	// Memberships is [livesegment.Memberships].
	Memberships = livesegment.Memberships
	// Segmented is [livesegment.Segmented].
	Segmented = livesegment.Segmented
	// Walker is [livesegment.Walker].
	Walker = livesegment.Walker
	// WalkProgress is [livesegment.WalkProgress].
	WalkProgress = livesegment.WalkProgress
)

const (
	// CodeStage is [customerstats.CodeStage].
	CodeStage = customerstats.CodeStage
	// ChanceDays is [profile.ChanceDays].
	ChanceDays = profile.ChanceDays
	// InactivityStep is [profile.InactivityStep].
	InactivityStep = profile.InactivityStep
	// MaxDays is [profile.MaxDays].
	MaxDays = profile.MaxDays
	// WeeksKept is [profile.WeeksKept].
	WeeksKept = profile.WeeksKept
)

// AssignTier is [profile.AssignTier].
func AssignTier(v *event.CustomerValue, before string, r *ValueRules) {
	profile.AssignTier(v, before, r)
}

// BrandKey is [customerstats.BrandKey].
func BrandKey(brand string) string { return customerstats.BrandKey(brand) }

// BuildProfile is [profile.BuildProfile].
func BuildProfile(customer string, parts []*PartialProfile, now state.Time, r *ValueRules) event.CustomerProfile {
	return profile.BuildProfile(customer, parts, now, r)
}

// NewValueRules is [profile.NewValueRules].
func NewValueRules(p *event.Policy) *ValueRules { return profile.NewValueRules(p) }

// UnpackRanker is [profile.UnpackRanker].
func UnpackRanker(packed string) event.Ranker { return profile.UnpackRanker(packed) }

// ValueChanged is [profile.ValueChanged].
func ValueChanged(before, now *event.CustomerValue) bool { return profile.ValueChanged(before, now) }
