package route

import (
	"bytes"
	"encoding/json"
	"strings"
)

// Mentions are the ids in an answer that may have names.
type Mentions struct{ SKUs, Locations, Staff []string }

// AddAccount adds the employee or location of an attribution account, such as staff:lin.
func (m *Mentions) AddAccount(account string) {
	switch kind, id, _ := strings.Cut(account, ":"); kind {
	case "staff":
		m.Staff = append(m.Staff, id)
	case "location":
		m.Locations = append(m.Locations, id)
	}
}

// displayNameSigns are the members by which a schema shows that its answers mention locations or employees.
var displayNameSigns = []string{"location", "locations", "served_by", "chosen", "place", "to", "staff", "agent", "account"}

// findMentions returns the ids of a compact JSON document, by the names of the members that hold them. It decodes only
// their values, since an answer may have megabytes.
//
// Some of these members, such as "from", can also hold other texts. Those have no name, and cost one lookup.
func findMentions(doc []byte) (m Mentions) {
	for {
		before, rest, found := bytes.Cut(doc, []byte(`":`))
		if !found {
			return m
		}
		doc = rest
		// A text can't be taken for a member's name: its quotes are escaped, so that name would end in a backslash.
		switch string(before[bytes.LastIndexByte(before, '"')+1:]) {
		case "sku", "viewed", "tried":
			m.SKUs = appendTexts(m.SKUs, rest)
		case "location", "locations", "served_by", "chosen", "place", "store", "in_store", "from", "to", "names":
			m.Locations = appendTexts(m.Locations, rest)
		case "staff", "manager", "agent":
			m.Staff = appendTexts(m.Staff, rest)
		case "account", "accounts":
			for _, account := range appendTexts(nil, rest) {
				m.AddAccount(account)
			}
		}
	}
}

// appendTexts appends the JSON value with which doc begins, if that is a text or a list of texts.
func appendTexts(texts []string, doc []byte) []string {
	doc, isList := bytes.CutPrefix(doc, []byte("["))
	for {
		text, rest, isText := cutText(doc)
		if text != "" {
			texts = append(texts, text)
		}
		if !isText || !isList || !bytes.HasPrefix(rest, []byte(",")) {
			return texts
		}
		doc = rest[1:]
	}
}

// cutText returns the JSON string with which doc begins, and what follows it.
func cutText(doc []byte) (text string, rest []byte, isText bool) {
	if len(doc) == 0 || doc[0] != '"' {
		return "", nil, false
	}
	hasEscapes := false
	for i := 1; i < len(doc); i++ {
		switch {
		case doc[i] == '\\':
			hasEscapes = true
			i++
		case doc[i] == '"' && hasEscapes:
			var unescaped string
			err := json.Unmarshal(doc[:i+1], &unescaped)
			return unescaped, doc[i+1:], err == nil
		case doc[i] == '"':
			return string(doc[1:i]), doc[i+1:], true
		}
	}
	return "", nil, false
}
