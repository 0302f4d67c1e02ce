package intake

import (
	"regexp"
	"strings"
)

// missingGoods matches the reasons which say that units are not there, or not fit to be sold. A subject must be
// the goods, since address_not_found says nothing about a shelf.
var missingGoods = regexp.MustCompile(`^(item|product|sku|stock|inventory)?(notfound|cannotfind|missing|outofstock|nostock|shortpick|damaged)$`)

var wordJoiner = strings.NewReplacer("_", "", "-", "", " ", "")

// MeansNotFound reports whether the reason of a rejection is about the goods, and not about the place or the order.
// An empty one is not: the reason is optional and free text is dropped, so a busy store would lose its stock until a count.
func MeansNotFound(reason string) bool {
	return missingGoods.MatchString(wordJoiner.Replace(strings.ToLower(reason)))
}

// MeansDamaged reports whether the reason of a return is one of those of [MeansNotFound] which say that the goods are
// there, but not fit to be sold.
func MeansDamaged(reason string) bool {
	return strings.HasSuffix(wordJoiner.Replace(strings.ToLower(reason)), "damaged") && MeansNotFound(reason)
}
