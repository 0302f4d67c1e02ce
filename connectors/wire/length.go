package wire

import "anabranch.dev/state"

// MaxBytesOf is the most bytes that a string field may have. Names that keys are made of
// have the same limit in every type: what one event has named, all others can name.
func MaxBytesOf(field string) int {
	switch field {
	case "order", "document", "receipt", "transfer", "sku", "location", "locations", "to", "pool", "pools", "to_pool",
		"staff", "manager", "reader", "beacon", "district", "districts", "case":
		return state.MaxKeyBytes
	}
	return MaxStringBytes
}
