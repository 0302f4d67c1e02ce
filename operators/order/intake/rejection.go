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

const damageWord = `(damage[ds]?|defect(s|ive)?|faulty|broken|cracked|torn|scratched|dented|stained|leaking|` +
	`not working|dead on arrival|doa)`

var (
	caseChange = regexp.MustCompile(`([a-z])([A-Z])`)
	separators = regexp.MustCompile(`[^a-z]+`)

	// These match words in lower case, with one space between them.
	damage       = regexp.MustCompile(`\b(item|product|sku|stock|inventory)?` + damageWord + `\b`)
	deniedDamage = regexp.MustCompile(
		`\b(no|not|non|never|neither|without|un) ((any|visible|visibly) )*` + damageWord + `( n?or ` + damageWord + `)*\b` +
			`|\b` + damageWord + ` (free|none|no|false|not found)$`)
	damagedBox = regexp.MustCompile(`\b(box|packaging) ` + damageWord + `\b|\b` + damageWord + ` (box|packaging)$`)
)

// MeansDamaged reports whether the reason of a return says that the goods are not fit to be sold: it has a word for
// damage that is neither negated nor about the box. [MeansNotFound] is stricter, since a location may reject an order
// for a broken printer.
func MeansDamaged(reason string) bool {
	if reason == "" {
		return false
	}
	words := strings.ToLower(caseChange.ReplaceAllString(reason, "$1 $2"))
	words = separators.ReplaceAllString(words, " ")
	words = deniedDamage.ReplaceAllString(words, "")
	return damage.MatchString(damagedBox.ReplaceAllString(words, ""))
}
