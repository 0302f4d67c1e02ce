package event

import (
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// The decoder sets [Identifier.Brand] for a brand token, so each event that a brand can send must pass without it
// during an upgrade.

// DropBrands returns a copy of some identifiers without their brands.
func DropBrands(ids []Identifier) []Identifier {
	ids = slices.Clone(ids)
	for i := range ids {
		ids[i].Brand = ""
	}
	return ids
}

func trimIdentifiers(ids []Identifier, level uint64) []Identifier {
	if level < feature.Subjects {
		return DropBrands(ids)
	}
	return ids
}

// TrimToLevel lets a brand's event pass during an upgrade.
func (e *OrderPlaced) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Customer = trimIdentifiers(e.Customer, level)
	return &trimmed
}

// TrimToLevel lets a brand's event pass during an upgrade.
func (e *SaleCompleted) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Customer = trimIdentifiers(e.Customer, level)
	return &trimmed
}

// TrimToLevel lets a brand's event pass during an upgrade.
func (e *StockAsked) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Customer = trimIdentifiers(e.Customer, level)
	return &trimmed
}

// TrimToLevel lets a brand's event pass during an upgrade.
func (e *IdentityLinked) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Identifiers = trimIdentifiers(e.Identifiers, level)
	if level < feature.CustomerZones {
		trimmed.Timezone = ""
	}
	return &trimmed
}

// TrimToLevel lets a brand's event pass during an upgrade.
func (e *ConsentChanged) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	trimmed.Identifiers = trimIdentifiers(e.Identifiers, level)
	return &trimmed
}

// TrimToLevel lets a shipment with a carrier be booked during an upgrade, as earlier releases did.
func (e *OrderShipped) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.Parcels {
		trimmed.Carrier, trimmed.TrackingNumber = "", ""
	}
	return &trimmed
}

// TrimToLevel gives a group that is not upgraded yet a ping that it can apply.
func (e *BeaconPing) TrimToLevel(level uint64) state.Visitable {
	trimmed := *e
	if level < feature.Subjects {
		trimmed.FormerDevice = ""
	}
	return &trimmed
}

// IsIgnoredAt reports whether the ping has no strength, which earlier levels would treat as a very strong signal.
func (e *BeaconPing) IsIgnoredAt(level uint64) bool {
	return level < feature.ScanPauses && !e.IsMeasured()
}
