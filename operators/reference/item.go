package reference

import (
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
)

// This file is the index from GTINs to SKUs.

// ItemRows is the row prefix of the SKUs with a GTIN, padded to 14 digits.
func ItemRows(gtin string) string {
	return hold.Key(strings.Repeat("0", max(0, 14-len(gtin))) + gtin)
}

// itemRows lists where a product is found; the SKU at the end keeps two products
// with one GTIN apart.
func itemRows(e *event.Product) []string {
	if e.Deleted || e.GTIN == "" {
		return nil
	}
	return []string{ItemRows(e.GTIN) + e.SKU}
}

// FindItem looks up the SKU of a GTIN, the first of several.
func FindItem(r operators.Reader, items operators.Broadcast[Item], gtin string) (sku string) {
	if _, item := items.First(r, ItemRows(gtin)); item != nil {
		return item.SKU
	}
	return ""
}

type itemCache struct {
	version operators.BroadcastVersion
	skus    map[string]string // by GTIN, under that version
}

const maxCachedItems = 1 << 15

// FindCachedItem is [FindItem] for a stage that asks at every tag read. It takes the stage's
// [operators.Scratch].
func FindCachedItem(r operators.Reader, items operators.Broadcast[Item], gtin string) string {
	c, isCall := r.(operators.Context)
	if !isCall {
		return FindItem(r, items, gtin)
	}
	k := operators.Scratch[itemCache](c)
	if k.version.Update(r) || len(k.skus) == maxCachedItems {
		k.skus = map[string]string{}
	}
	sku, known := k.skus[gtin]
	if !known {
		sku = FindItem(r, items, gtin)
		k.skus[gtin] = sku
	}
	return sku
}
