package epcis

import (
	"regexp"
	"slices"
	"strings"

	"anabranch.dev/operators/event"
)

const unknownTerm = "is neither a Core Business Vocabulary (CBV) term nor a custom URI"

var (
	goodsLists = strings.Fields("epcList quantityList childEPCs childQuantityList inputEPCList inputQuantityList outputEPCList outputQuantityList")
	// joinedCodes finds a second code in one value.
	joinedCodes = regexp.MustCompile(`(?i)[,;|\s](?:urn:|https?://|\(0[01]\))`)
)

// findDoubt returns what keeps a valid event from being booked as its sender may mean it, or "".
// That is a fault only if policy books the sender's events.
func (e *Event) findDoubt() string {
	kind, hasStep := e.findWord("type"), e.findWord("bizStep") != ""
	switch books := event.StepSign(e.findStep()) != 0; {
	case e.fields["errorDeclaration"] != nil: // its event may have been taken
		return ""
	case !books && e.hasUnknownTerm("bizStep"):
		return "bizStep " + unknownTerm
	case !books && hasStep:
		return ""
	case e.findStep() == "" && e.hasUnknownTerm("disposition"):
		return "disposition " + unknownTerm
	}
	for _, name := range append([]string{"bizStep", "bizLocation", "errorDeclaration"}, goodsLists...) {
		if e.fields[name] == nil && e.hasMisnamed(name) {
			return name + " is not spelled or nested as the EPCIS standard requires"
		}
	}
	for _, name := range goodsLists {
		items := listOf(e.fields[name])
		if len(items) > 0 && !slices.Contains(subjects[kind], name) && (kind != "TransactionEvent" || !slices.Contains(goodsLists[:2], name)) {
			return name + " is not allowed in this event type"
		}
		if slices.ContainsFunc(items, func(item any) bool { return joinedCodes.MatchString(textOf(item)) }) {
			return name + " has several codes in one value"
		}
	}
	return ""
}

func (e *Event) hasUnknownTerm(name string) bool {
	f := findField(name)
	_, unknown := f.findTerm(e.readValue(f, textOf(e.fields[name])))
	return unknown
}

// hasMisnamed reports whether what passes as an extension is a standard member: spelled otherwise,
// or wrapped as in the XML of version 1.2.
func (e *Event) hasMisnamed(member string) bool {
	for name, value := range e.fields {
		if name == "extension" || name == "baseExtension" {
			name, value = member, memberOf(value, member)
		}
		name = strings.Replace(strings.ReplaceAll(strings.TrimPrefix(name, "epcis:"), "_", ""), "business", "biz", 1)
		if strings.EqualFold(name, member) && len(listOf(value)) > 0 {
			return true
		}
	}
	return false
}
