package importfile

import (
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/connectors/wire"
)

// identifier names a person.
type identifier struct{ typ, value string }

func (id identifier) key() string { return id.typ + "\x00" + id.value }

func readIdentifier(v wire.Value) identifier {
	id := identifier{strings.ToLower(readMember(v, "type")), readMember(v, "value")}
	if id.typ == "email" {
		id.value = strings.ToLower(id.value)
	}
	return id
}

const paymentToken = "payment_token"

// listIdentifiers returns those of an event that are not empty cells.
func listIdentifiers(e wire.Value) (ids []identifier) {
	add := func(id identifier) {
		if id.value != "" && !wire.IsPlaceholder(id.value) && !slices.Contains(ids, id) {
			ids = append(ids, id)
		}
	}
	for _, list := range [...]string{"customer", "identifiers"} {
		for _, v := range e.Member(list).All {
			add(readIdentifier(v))
		}
	}
	add(identifier{paymentToken, readMember(e, paymentToken)})
	return ids
}

// dependsOnStandIn reports whether a node would reject a link or a grant, because it drops a masked identifier.
// Other rows keep such values, by which a node recognises what release 0.4.0 has imported.
func dependsOnStandIn(row *Row, e wire.Value) bool {
	needed := 2
	if row.Type == typeConsent && readMember(e, "granted") == "true" {
		needed = 1
	} else if row.Type != typeLink {
		return false
	}
	ids := listIdentifiers(e)
	if len(ids) < needed {
		return false
	}
	ids = slices.DeleteFunc(ids, func(id identifier) bool { return wire.IdentifiesNobody(id.typ, id.value) })
	return len(ids) < needed
}

// mask keeps enough of a value to tell a person from a filler, since the output may go to a log.
func (id identifier) mask() string {
	name, domain, isAddress := strings.Cut(id.value, "@")
	switch letters := []rune(name); {
	case isAddress:
		if end := strings.IndexAny(domain, " ,;|/<>@"); end >= 0 { // a name or another address follows
			domain = domain[:end] + "…"
		}
		return string(letters[:min(len(letters)/2, 2)]) + "…@" + domain
	case len(letters) <= 4:
		return name
	default:
		return string(letters[:2]) + "…" + string(letters[len(letters)-2:])
	}
}

// isLasting reports whether a person usually has one identifier of the type.
func (id identifier) isLasting() bool {
	return !slices.Contains([]string{"card", paymentToken, "device", "cookie", "session"}, id.typ)
}

// looksLikeFiller recognises a word or 99999 where a number or an address belongs.
func (id identifier) looksLikeFiller() bool {
	switch id.typ {
	case "email":
		return !strings.Contains(id.value, "@")
	case "loyalty", "phone", "card", paymentToken:
		if !strings.ContainsAny(id.value, "123456789") {
			return true
		}
	}
	bare := strings.TrimPrefix(foldName(id.value), "+")
	isRun := len(bare) > 4 && (strings.Trim(bare, bare[:1]) == "" || strings.HasPrefix("1234567890", bare))
	return isRun || id.value == "-1" || bare == "999" || bare == "9999" || id.typ == "phone" && len(bare) < 5
}

// nobodyName is what tills and shops call a buyer whom they don't know.
var nobodyName = regexp.MustCompile(`(?i)^(walk.?in|cash|guest|default|anonymous|dummy|no.?e?mail|none|laufkund\w*|barverkauf|散客)(.?(customer|sales?))?(@|$)`)
