package event

import (
	"slices"
	"strings"
)

// missingGoods are the reasons of a rejection which say that the units are not there, or not fit to be sold. One
// without a reason has always been taken so.
var missingGoods = []string{"", "notfound", "missing", "outofstock", "nostock", "shortpick", "damaged"}

var wordJoiner = strings.NewReplacer("_", "", "-", "", " ", "")

// MeansNotFound reports whether the reason of a rejection is about the goods, and not about the place or the order.
func MeansNotFound(reason string) bool {
	return slices.Contains(missingGoods, wordJoiner.Replace(strings.ToLower(reason)))
}
