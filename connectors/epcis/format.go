package epcis

import (
	"encoding/json"
	"strings"

	"anabranch.dev/operators/rfid/epc"
)

// Values of the header GS1-EPC-Format that ask for a translation.
const (
	FormatLink = "Always_GS1_Digital_Link"
	FormatURN  = "Always_EPC_URN"
)

// ErrNoURN says why [TranslateCodes] can't write a code.
var ErrNoURN = &Fault{"GS1-EPC-Format",
	"an event has a code that cannot be written as an EPC URN, because the length of its company prefix is unknown"}

// TranslateCodes returns a stored event with GS1's identifiers in a format. Any other format leaves them as they were sent.
func TranslateCodes(body []byte, format string) ([]byte, error) {
	if format != FormatLink && format != FormatURN {
		return body, nil
	}
	e, fault := parseStored(body)
	if fault != nil {
		return nil, fault
	}
	context := listOf(e.fields["@context"])
	delete(e.fields, "@context") // it is no part of the hash
	hash := e.Hash()
	eventField.replaceValues(e.fields, func(f *field, text string) string {
		text = e.expandPrefix(text)
		if f.name == "eventID" || f.name == "correctiveEventIDs" || !strings.Contains(text, ":") {
			return ""
		}
		link := e.readValue(codeField, text)
		switch {
		case !strings.HasPrefix(link, resolver):
			return ""
		case format == FormatLink:
			return link
		case epcPattern.MatchString(text):
			return ""
		}
		if code, err := epc.Parse(text); err == nil && code.PureURI() != "" {
			return code.PureURI()
		}
		fault = ErrNoURN
		return ""
	})
	if fault != nil {
		return nil, fault
	}
	if e.Hash() != hash {
		e.fields[originalHash] = hash
		context = append(context, object{"anabranch": ownNamespace})
	}
	e.fields["@context"] = context
	return json.Marshal(e.fields)
}
