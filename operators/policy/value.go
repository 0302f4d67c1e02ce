package policy

import (
	"cmp"
	"fmt"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// NameValue names the policy of customer value, tiers and strategies.
const NameValue = "value"

var builtInValue = Default(NameValue)

// Value returns the value policy in force. It must not be modified.
func Value(r operators.Reader, policies operators.Broadcast[event.Policy]) *event.Policy {
	return cmp.Or(policies.Get(r, NameValue), builtInValue)
}

// defaultValue returns the built-in policy. Its models are fitted to CDNOW, as a start for a
// shop without data.
func defaultValue() *event.ValuePolicy {
	return &event.ValuePolicy{
		ChannelDays: 90,
		ChannelFactors: []event.ChannelFactor{
			{Channels: 1, Factor: state.One},
			{Channels: 2, Factor: 1_300_000},
			{Channels: 3, Factor: 1_500_000},
			{Channels: 4, Factor: 1_650_000},
			{Channels: 5, Factor: 1_750_000},
		},
		HalfLifeDays: 90,
		Worth: event.EngagementWorth{
			Seen: state.One / 20, Looked: state.One / 2, Wanted: 3 * state.One, Visited: 5 * state.One,
			Tried: 10 * state.One, Recommended: 20 * state.One, Bought: 70 * state.One, Spent: state.One / 20,
		},
		StageDays: event.StageDays{Aware: 90, Interested: 90, Purchased: 365, Loyal: 365},
		TrendDays: 56,
		Tiers: []event.ValueTier{
			{Tier: "basic"},
			{Tier: "silver", From: 150 * state.One, Entitlements: []string{"free_shipping"}},
			{Tier: "gold", From: 400 * state.One, Entitlements: []string{"free_shipping", "early_access", "personal_guide"}},
		},
		TierSlack: state.One / 5,
		Strategies: []event.Strategy{
			{Strategy: "welcome", Trends: []string{event.TrendNew}},
			{Strategy: "win_back", Trends: []string{event.TrendSilent, event.TrendFading}},
			{Strategy: "protect", Tiers: []string{"gold"}},
			{Strategy: "deepen"},
		},
		Purchases: defaultPurchases(),
		Spend:     event.SpendModel{P: 6_249_572, Q: 3_744_225, Gamma: 15_443_523},
	}
}

func defaultPurchases() event.PurchaseModel {
	m := event.PurchaseModel{R: 242_595, Alpha: 4_413_605, A: 792_922, B: 2_425_906, Horizon: 13}
	for _, row := range cdnowDays {
		e := event.ExpectedDays{Repeated: row.repeated}
		for i, weeks := range cdnowWeeks {
			e.Since = append(e.Since, event.ExpectedSince{Weeks: weeks, Days: row.days[i]})
		}
		m.Expected = append(m.Expected, e)
	}
	return m
}

// Limits of a value policy. They keep all arithmetic within 63 bits.
const (
	maxValueDays = 730
	maxStageDays = 3_650
	maxFactor    = 100 * state.One
	maxWorth     = 90_000_000 * state.One    // times 100,000 engagements a week
	maxDayWorth  = 1_000_000_000 * state.One // of a day of purchase, times 64 days
	// Limit (policies): Tiers of customer value.
	// Beyond (refusal): The policy is rejected with `policy_invalid`.
	maxTiers      = 16
	maxEntitled   = 32
	maxStrategies = 64
	maxHorizon    = 520
	maxTableRows  = 32
	maxTableWeeks = 64
	maxParameter  = 10_000 * state.One
	maxGamma      = 1_000_000_000 * state.One
	maxPriced     = 400 // categories
)

func (k *checker) checkValue(p *event.ValuePolicy) {
	k.checkRange("channel_days", p.ChannelDays, 1, maxValueDays)
	k.checkRange("half_life_days", p.HalfLifeDays, 1, maxValueDays)
	k.checkRange("trend_days", p.TrendDays, 7, maxValueDays/2)
	k.checkChannelFactors(p.ChannelFactors)
	k.checkWorth(&p.Worth)
	k.checkRange("stage_days.aware", p.StageDays.Aware, 1, maxStageDays)
	k.checkRange("stage_days.interested", p.StageDays.Interested, 1, maxStageDays)
	k.checkRange("stage_days.purchased", p.StageDays.Purchased, 1, maxStageDays)
	k.checkRange("stage_days.loyal", p.StageDays.Loyal, 1, maxStageDays)
	k.checkStrategies(p.Strategies, k.checkTiers(p))
	k.checkPurchaseModel(&p.Purchases)
	k.checkSpendModel(&p.Spend)
	k.checkPrices(p.Prices)
	if p.Currency != "" && event.CheckCurrency(p.Currency) != nil {
		k.faultf("currency: %q is not an ISO 4217 code", p.Currency)
	}
}

// checkChannelFactors requires factors that rise with diminishing returns.
func (k *checker) checkChannelFactors(list []event.ChannelFactor) {
	if n := len(list); n < 1 || n > len(event.ChannelClasses) {
		k.faultf("channel_factors: %d entries, but must have 1 to %d", n, len(event.ChannelClasses))
		return
	}
	for i, f := range list {
		field := fmt.Sprintf("channel_factors[%d]", i)
		if f.Channels != int64(i+1) {
			k.faultf("%s.channels: is %d, but must be %d; list the factors for 1, 2, 3 channels and so on in order",
				field, f.Channels, i+1)
		}
		k.checkAmount(field+".factor", f.Factor, 1, maxFactor)
		if i > 0 && f.Factor <= list[i-1].Factor {
			k.faultf("%s.factor: %s must be above the previous factor, %s", field, f.Factor, list[i-1].Factor)
		}
		if i > 1 && f.Factor-list[i-1].Factor > list[i-1].Factor-list[i-2].Factor {
			k.faultf("%s.factor: %s is too high; no increase between factors may exceed the previous increase",
				field, f.Factor)
		}
	}
}

func (k *checker) checkWorth(w *event.EngagementWorth) {
	for _, d := range []struct {
		name  string
		worth state.Decimal
	}{
		{"seen", w.Seen}, {"looked", w.Looked}, {"wanted", w.Wanted}, {"visited", w.Visited}, {"tried", w.Tried}, {"recommended", w.Recommended},
	} {
		k.checkAmount("worth."+d.name, d.worth, 0, maxWorth)
	}
	k.checkAmount("worth.bought", w.Bought, 0, maxDayWorth)
	k.checkAmount("worth.share_of_spent", w.Spent, 0, state.One)
}

// checkTiers returns the tiers' names.
func (k *checker) checkTiers(p *event.ValuePolicy) (names []string) {
	k.checkAmount("tier_slack", p.TierSlack, 0, state.One-1)
	if n := len(p.Tiers); n < 1 || n > maxTiers {
		k.faultf("tiers: %d entries, but must have 1 to %d", n, maxTiers)
		return nil
	}
	for i, t := range p.Tiers {
		field := fmt.Sprintf("tiers[%d]", i)
		names = k.checkUniqueName(field+".tier", t.Tier, names)
		switch {
		case i == 0 && t.From != 0:
			k.faultf("%s.from: is %s, but must be 0 for the lowest tier", field, t.From)
		case i > 0 && t.From <= p.Tiers[i-1].From:
			k.faultf("%s.from: %s must be above the previous tier's threshold, %s", field, t.From, p.Tiers[i-1].From)
		}
		var entitled []string
		if len(t.Entitlements) > maxEntitled {
			k.faultf("%s.entitlements: %d entries, but at most %d are allowed", field, len(t.Entitlements), maxEntitled)
			continue
		}
		for _, e := range t.Entitlements {
			entitled = k.checkUniqueName(field+".entitlements", e, entitled)
		}
	}
	return names
}

func (k *checker) checkStrategies(list []event.Strategy, tiers []string) {
	if n := len(list); n > maxStrategies {
		k.faultf("strategies: %d entries, but at most %d are allowed", n, maxStrategies)
		return
	}
	for i, s := range list {
		field := fmt.Sprintf("strategies[%d]", i)
		k.checkUniqueName(field+".strategy", s.Strategy, nil)
		k.checkOneOf(field+".tiers", s.Tiers, tiers)
		k.checkOneOf(field+".stages", s.Stages, event.Stages)
		k.checkOneOf(field+".trends", s.Trends, event.Trends)
	}
}

func (k *checker) checkPurchaseModel(m *event.PurchaseModel) {
	k.checkAmount("purchases.r", m.R, 1, maxParameter)
	k.checkAmount("purchases.alpha", m.Alpha, 1, maxParameter)
	k.checkAmount("purchases.a", m.A, 1, maxParameter)
	k.checkAmount("purchases.b", m.B, 1, maxParameter)
	k.checkRange("purchases.horizon_weeks", m.Horizon, 1, maxHorizon)
	if n := len(m.Expected); n < 1 || n > maxTableRows {
		k.faultf("purchases.expected: %d rows, but must have 1 to %d", n, maxTableRows)
		return
	}
	for i, row := range m.Expected {
		field := fmt.Sprintf("purchases.expected[%d]", i)
		switch {
		case i == 0 && row.Repeated != 0:
			k.faultf("%s.repeated: is %d, but must be 0 for the first row", field, row.Repeated)
		case i > 0 && row.Repeated <= m.Expected[i-1].Repeated:
			k.faultf("%s.repeated: %d must be above the previous entry's value", field, row.Repeated)
		}
		k.checkForecastRow(field+".since", row.Since, m.Horizon)
	}
}

func (k *checker) checkForecastRow(field string, row []event.ExpectedSince, horizon int64) {
	if n := len(row); n < 1 || n > maxTableWeeks {
		k.faultf("%s: %d columns, but must have 1 to %d", field, n, maxTableWeeks)
		return
	}
	for i, s := range row {
		switch {
		case i == 0 && s.Weeks != 0:
			k.faultf("%s[0].weeks: is %d, but must be 0 for the first column", field, s.Weeks)
		case i > 0 && s.Weeks <= row[i-1].Weeks:
			k.faultf("%s[%d].weeks: %d must be above the previous entry's value", field, i, s.Weeks)
		}
		k.checkAmount(fmt.Sprintf("%s[%d].days", field, i), s.Days, 0, state.Decimal(7*min(horizon, maxHorizon))*state.One)
	}
}

func (k *checker) checkSpendModel(m *event.SpendModel) {
	k.checkAmount("spend.p", m.P, 1, maxParameter)
	k.checkAmount("spend.q", m.Q, state.One+1, maxParameter) // below it there is no mean
	k.checkAmount("spend.gamma", m.Gamma, 0, maxGamma)
}

func (k *checker) checkPrices(list []event.CategoryPricing) {
	if n := len(list); n > maxPriced {
		k.faultf("prices: %d categories, but at most %d are allowed", n, maxPriced)
		return
	}
	var names []string
	for i, c := range list {
		field := fmt.Sprintf("prices[%d]", i)
		names = k.checkUniqueName(field+".category", c.Category, names)
		if c.Second < 0 || c.Third < c.Second || c.Fourth < c.Third || c.Fifth < c.Fourth {
			k.faultf("%s: the prices second, third, fourth and fifth must be at least 0 and must not decrease", field)
		}
	}
}

// cdnowWeeks and cdnowDays are the default value policy's forecast table: expected purchase
// days in the next quarter, in millionths, by repeat purchase days and by weeks since the
// first. They are the output of 'anabranch fit value' for the CDNOW data set of 1997.
var (
	cdnowWeeks = [...]int64{0, 1, 2, 3, 4, 5, 6, 8, 10, 12, 15, 18, 22, 27, 33, 40, 48, 58, 70, 84, 101, 122, 147, 177, 213, 256, 308, 370, 444, 533}
	cdnowDays  = [...]struct {
		repeated int64
		days     [len(cdnowWeeks)]state.Decimal
	}{
		{0, [...]state.Decimal{
			533_637, 452_788, 393_793, 348_716, 313_086, 284_179, 260_234, 222_828, 194_915, 173_267,
			148_572, 130_069, 111_570, 94_747, 80_242, 68_090, 58_049, 49_017, 41_306, 34_903,
			29_374, 24_567, 20_562, 17_198, 14_375, 12_019, 10_031, 8_379, 7_002, 5_847,
		}},
		{1, [...]state.Decimal{
			2_484_599, 2_132_859, 1_871_673, 1_669_322, 1_507_556, 1_375_067, 1_264_441, 1_089_945, 958_332, 855_393,
			737_000, 647_592, 557_580, 475_161, 403_655, 343_421, 293_417, 248_257, 209_567, 177_334,
			149_431, 125_116, 104_815, 87_734, 73_383, 61_390, 51_260, 42_832, 35_806, 29_906,
		}},
		{2, [...]state.Decimal{
			4_251_107, 3_671_141, 3_236_743, 2_897_816, 2_625_275, 2_400_944, 2_212_828, 1_914_548, 1_688_249, 1_510_419,
			1_304_947, 1_149_081, 991_533, 846_703, 720_590, 614_015, 525_299, 444_982, 376_024, 318_466,
			268_561, 225_013, 188_608, 157_946, 132_165, 110_602, 92_377, 77_208, 64_556, 53_928,
		}},
		{4, [...]state.Decimal{
			7_598_719, 6_600_402, 5_846_627, 5_254_562, 4_775_743, 4_379_686, 4_046_143, 3_514_452, 3_108_626, 2_788_153,
			2_416_056, 2_132_439, 1_844_515, 1_578_685, 1_346_277, 1_149_173, 984_592, 835_188, 706_597, 599_038,
			505_609, 423_948, 355_589, 297_946, 249_429, 208_816, 174_465, 145_857, 121_984, 101_921,
		}},
		{8, [...]state.Decimal{
			14_079_844, 12_284_096, 10_920_510, 9_844_232, 8_970_132, 8_244_429, 7_631_263, 6_649_771, 5_897_023, 5_300_237,
			4_604_541, 4_072_157, 3_529_713, 3_027_037, 2_586_034, 2_210_856, 1_896_736, 1_610_893, 1_364_330, 1_157_701,
			977_920, 820_555, 688_656, 577_311, 483_510, 404_929, 338_420, 283_001, 236_731, 197_831,
		}},
		{16, [...]state.Decimal{
			26_863_015, 23_501_698, 20_940_793, 18_913_568, 17_262_904, 15_889_326, 14_726_360, 12_859_891, 11_423_984, 10_282_626,
			8_948_566, 7_924_932, 6_879_361, 5_907_972, 5_053_697, 4_325_340, 3_714_348, 3_157_393, 2_676_214, 2_272_410,
			1_920_653, 1_612_424, 1_353_832, 1_135_365, 951_193, 796_818, 666_094, 557_121, 466_109, 389_570,
		}},
		{64, [...]state.Decimal{
			91_000_000, 90_443_717, 80_748_269, 73_054_831, 66_776_973, 61_542_809, 57_103_428, 49_962_357, 44_453_788, 40_065_171,
			34_923_429, 30_968_593, 26_919_830, 23_149_475, 19_826_213, 16_986_956, 14_600_866, 12_422_214, 10_537_111, 8_953_029,
			7_571_507, 6_359_674, 5_342_063, 4_481_681, 3_755_876, 3_147_148, 2_631_432, 2_201_349, 1_842_028, 1_539_758,
		}},
		{256, [...]state.Decimal{
			91_000_000, 91_000_000, 91_000_000, 91_000_000, 91_000_000, 91_000_000, 91_000_000, 91_000_000, 91_000_000, 91_000_000,
			91_000_000, 91_000_000, 91_000_000, 91_000_000, 78_892_605, 67_615_420, 58_133_235, 49_471_301, 41_973_185, 35_669_969,
			30_170_892, 25_345_783, 21_292_923, 17_865_474, 14_973_565, 12_547_732, 10_492_263, 8_777_895, 7_345_447, 6_140_331,
		}},
	}
)
