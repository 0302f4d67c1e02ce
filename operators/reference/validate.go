package reference

import (
	"cmp"
	"slices"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// CodeInvalid is the code of a refused fact.
//
// Dead letter: A master data record has an invalid value. See docs/reference/topics/reference.md.
// Remedy: Send a corrected record.
const CodeInvalid = "reference_invalid"

// Limits of a location.
const (
	// Limit (reference): Stock pools per location.
	// Beyond (refusal): The record is rejected with `reference_invalid`.
	maxPools    = 64
	maxCapacity = 1_000_000
	maxCost     = 1_000_000 * state.One
	maxHandling = 500 * state.One // times the units of an order it must not overflow
	// Limit (reference): Personal devices and cards per employee, and GLNs per location.
	// Beyond (refusal): The record is rejected with `reference_invalid`.
	maxOwn    = 64
	maxRadius = 1_000_000       // metres
	maxSignal = 200 * state.One // dBm below zero
	// MinGap is the least hysteresis between a beacon's thresholds. With less, noise alone would cross
	// them.
	MinGap = 4 * state.One
)

func rejectInvalid(format string, args ...any) error {
	return operators.Rejectf(CodeInvalid, format, args...)
}

// checkName refuses ids that can't be part of a row key.
// From feature.CompositeKeys on one that is made of several names may be longer than a name.
func checkName(row string, level uint8) error {
	return event.CheckKey("id", row, state.KeyLimitsAt(level).Key)
}

func checkLocation(e *event.Location) error {
	if e.Channel != "" && !slices.Contains(event.ChannelClasses, e.Channel) {
		return rejectInvalid("location %s: channel %q is none of %v", e.Location, e.Channel, event.ChannelClasses)
	}
	if abs(e.Lat) > 90*state.One || abs(e.Lon) > 180*state.One {
		return rejectInvalid("location %s: position %s, %s is not on earth", e.Location, e.Lat, e.Lon)
	}
	if e.DailyCapacity < 0 || e.DailyCapacity > maxCapacity {
		return rejectInvalid("location %s: daily capacity %d is negative or too large", e.Location, e.DailyCapacity)
	}
	if badCost(e.HandlingCost) || e.HandlingCost > maxHandling || badCost(e.ShippingCost) {
		return rejectInvalid("location %s: handling cost %s or shipping cost %s is negative or too large",
			e.Location, e.HandlingCost, e.ShippingCost)
	}
	if !isClockTime(e.Opens) || !isClockTime(e.Closes) {
		return rejectInvalid("location %s: opens %q, closes %q, want HH:MM", e.Location, e.Opens, e.Closes)
	}
	if err := checkClosed("location", e.Location, e.Closed); err != nil {
		return err
	}
	if e.Currency != "" && event.CheckCurrency(e.Currency) != nil {
		return rejectInvalid("location %s: currency %q is not an ISO 4217 code", e.Location, e.Currency)
	}
	if len(e.Pools) > maxPools {
		return rejectInvalid("location %s: %d pools, at most %d", e.Location, len(e.Pools), maxPools)
	}
	for i, p := range e.Pools {
		if p == "" || slices.Contains(e.Pools[:i], p) {
			return rejectInvalid("location %s: pool %q is empty or there twice", e.Location, p)
		}
	}
	return checkDisplayName("location", e.Location, e.Name)
}

// maxWarrantyDays are 100 years.
const maxWarrantyDays = 36_525

func checkProduct(e *event.Product) error {
	if badPrice(e.Price) {
		return rejectInvalid("product %s: price %s is negative or too large", e.SKU, e.Price)
	}
	if e.Currency != "" && event.CheckCurrency(e.Currency) != nil {
		return rejectInvalid("product %s: currency %q is not an ISO 4217 code", e.SKU, e.Currency)
	}
	if e.Decimals != 0 && e.Decimals != event.Weighed {
		return rejectInvalid("product %s: %d decimals, want 0 or %d", e.SKU, e.Decimals, event.Weighed)
	}
	if e.WarrantyDays < 0 || e.WarrantyDays > maxWarrantyDays {
		return rejectInvalid("product %s: warranty of %d days, at most %d", e.SKU, e.WarrantyDays, maxWarrantyDays)
	}
	if e.ReturnDays < 0 || e.SafetyStock < 0 || e.SafetyStock > event.MaxQuantity {
		return rejectInvalid("product %s: return_days %d is negative, or safety_stock %d is negative or too large",
			e.SKU, e.ReturnDays, e.SafetyStock)
	}
	if len(e.Sizes) > maxSizes || len(e.Sizes) > 0 && !slices.Contains(e.Sizes, e.SKU) {
		return rejectInvalid("product %s: sizes must list the product itself, and at most %d SKUs", e.SKU, maxSizes)
	}
	return cmp.Or(checkParts(e), checkNaming(e))
}

// Limit (reference): Sizes per product.
// Beyond (refusal): The record is rejected with `reference_invalid`.
const maxSizes = 64

// maxParts bounds the parts that a bundle lists.
//
// Limit (reference): Components per bundle.
// Beyond (refusal): The record is rejected with `reference_invalid`.
const maxParts = 64

func checkParts(e *event.Product) error {
	switch {
	case len(e.Parts) > maxParts:
		return rejectInvalid("product %s: %d parts, at most %d", e.SKU, len(e.Parts), maxParts)
	case len(e.Parts) > 0 && (e.WithoutStock || e.Decimals != 0):
		return rejectInvalid(
			"product %s: a bundle can't be sold by weight or be a non-stock product; omit decimals and without_stock",
			e.SKU)
	}
	for _, p := range e.Parts {
		if err := event.CheckName("sku", p.SKU); err != nil {
			return err
		}
		if p.SKU == e.SKU {
			return rejectInvalid("product %s: it is a part of itself", e.SKU)
		}
		if p.Quantity < 1 || p.Quantity > event.MaxQuantity {
			return rejectInvalid("product %s: quantity %d of bundle component %s is out of range; use 1 to 1,000,000",
				e.SKU, p.Quantity, p.SKU)
		}
	}
	return nil
}

func checkPrice(e *event.Price) error {
	if e.Channel != "" && !slices.Contains(event.ChannelClasses, e.Channel) {
		return rejectInvalid("price of %s: channel %q is none of %v", e.SKU, e.Channel, event.ChannelClasses)
	}
	if badPrice(e.Price) || event.CheckCurrency(e.Currency) != nil {
		return rejectInvalid("price of %s: amount %s is out of range, or currency %q is not an ISO 4217 code",
			e.SKU, e.Price, e.Currency)
	}
	if e.Until != 0 && e.Until <= e.From {
		return rejectInvalid("price of %s: ends at %s, before it begins", e.SKU, e.Until)
	}
	return nil
}

func checkStaff(e *event.Staff) error {
	if e.Manager == e.Staff {
		return rejectInvalid("staff %s: is their own manager", e.Staff)
	}
	if len(e.Own) > maxOwn {
		return rejectInvalid("staff %s: %d own devices and cards, at most %d", e.Staff, len(e.Own), maxOwn)
	}
	return checkDisplayName("staff", e.Staff, e.Name)
}

// Roles of what an antenna looks at.
var roles = []string{"", event.RoleShelf, event.RoleFitting, event.RoleTill, event.RoleExit, event.RoleDock}

func checkReader(e *event.Reader) error {
	if !slices.Contains(roles, e.Role) {
		return rejectInvalid("reader %s: role %q is none of %v", e.Reader, e.Role, roles[1:])
	}
	if e.Pool != "" {
		if err := event.CheckName("pool", e.Pool); err != nil {
			return err
		}
	}
	return event.CheckName("location", e.Location)
}

func checkBeacon(e *event.Beacon) error {
	if e.Location == "" && e.District == "" {
		return rejectInvalid("beacon %s: location and district are both missing; set at least one", e.Beacon)
	}
	if enter, exit := Thresholds(e); enter > 0 || exit < -maxSignal || enter-exit < MinGap {
		return rejectInvalid(
			"beacon %s: the signal thresholds enter %s and exit %s must be between -200 and 0 dBm, "+
				"with exit at least %s below enter", e.Beacon, enter, exit, MinGap)
	}
	return nil
}

// Default thresholds of a beacon.
const (
	defaultEnter = -70 * state.One
	defaultExit  = -76 * state.One
)

// Thresholds returns a beacon's enter and exit strengths, or their defaults.
func Thresholds(e *event.Beacon) (enter, exit state.Decimal) {
	return cmp.Or(e.Enter, defaultEnter), cmp.Or(e.Exit, defaultExit)
}

func checkDistrict(e *event.District) error {
	if abs(e.Lat) > 90*state.One || abs(e.Lon) > 180*state.One {
		return rejectInvalid("district %s: position %s, %s is not on earth", e.District, e.Lat, e.Lon)
	}
	if e.Radius < 0 || e.Radius > maxRadius {
		return rejectInvalid("district %s: radius %d m is negative or too large", e.District, e.Radius)
	}
	return nil
}

// badPrice allows for currencies whose units are small.
func badPrice(d state.Decimal) bool { return d < 0 || d > event.MaxAmount }

func badCost(d state.Decimal) bool { return d < 0 || d > maxCost }

func abs(d state.Decimal) state.Decimal { return max(d, -d) }

// isClockTime reports whether s is empty or HH:MM, 24:00 included.
func isClockTime(s string) bool {
	_, ok := ParseMinute(s)
	return ok || s == ""
}
