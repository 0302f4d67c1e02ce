package main

import (
	"fmt"
	"strings"
	"testing"
)

func parseIdentifier(word string) identifier {
	typ, value, _ := strings.Cut(word, ":")
	return identifier{typ: typ, value: word, isPlaceholder: value == "none"}
}

// parseSales reads sales such as "0 email:a proved; 1 phone:b", each of which begins with its person.
func parseSales(text string) []*personEvent {
	var events []*personEvent
	for n, line := range strings.Split(text, "; ") {
		e := &personEvent{id: fmt.Sprint("e", n), typ: eventSale, person: int(line[0] - '0')}
		for _, word := range strings.Fields(line)[1:] {
			if word == "proved" {
				e.isProved = true
			} else {
				e.identifiers = append(e.identifiers, parseIdentifier(word))
			}
		}
		events = append(events, e)
	}
	return events
}

func TestKeepsApart(t *testing.T) {
	for sales, want := range map[string]bool{
		"0 email:a; 1 email:b":                                     true,
		"0 email:none; 1 email:none":                               true,
		"0 phone:x; 1 phone:x; 2 phone:x":                          true,
		"0 phone:x; 1 phone:x; 1 phone:x":                          false,
		"0 phone:x; 2 phone:x cookie:y; 1 cookie:y":                false,
		"0 account:a cookie:x; 1 email:b cookie:x":                 false,
		"0 account:a cookie:x proved; 1 account:b cookie:x proved": true,
		"0 account:a email:x proved; 1 loyalty:b email:x":          true,
		"0 account:a email:x proved; 1 account:b email:x proved":   false,
	} {
		if got := gatherEvidence(parseSales(sales), 3).keepsApart(0, 1); got != want {
			t.Errorf("keepsApart(%q) = %t; want %t", sales, got, want)
		}
	}
}
