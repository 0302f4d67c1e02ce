package signin

import (
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
)

// claims are the members of a token's payload, or of an object in it.
type claims map[string]json.RawMessage

// find returns the claim at a path such as realm_access.roles, or nil. Names may hold dots themselves, as
// URLs and Keycloak's client ids do, so each dot is tried as the separator.
func (c claims) find(path string) json.RawMessage {
	if value, found := c[path]; found {
		return value
	}
	for i := range len(path) {
		if path[i] != '.' {
			continue
		}
		inner, _ := decodeAs[claims](c[path[:i]]) // what is no object has no members
		if value := inner.find(path[i+1:]); value != nil {
			return value
		}
	}
	return nil
}

// listValues returns a claim's texts, numbers and truth values. Providers send one value with or without a list.
func (c claims) listValues(path string) (values []string) {
	claim := c.find(path)
	if claim == nil {
		return nil
	}
	items, isList := decodeAs[[]json.RawMessage](claim)
	if !isList {
		items = append(items, claim)
	}
	for _, item := range items {
		text, isText := decodeAs[string](item)
		switch {
		case isText && (path == "scope" || path == "scp"): // RFC 8693, 4.2; elsewhere a space is part of a name
			values = append(values, strings.Fields(text)...)
		case text != "":
			values = append(values, text)
		case !isText && item[0] != '{' && item[0] != '[':
			values = append(values, string(item))
		}
	}
	return values
}

// listUnverifiedEmails returns the email claim if the provider says that it is not verified. Some providers send
// email_verified as a string, and others, such as Entra, never send it.
func (c claims) listUnverifiedEmails() []string {
	for _, value := range c.listValues("email_verified") {
		if isVerified, err := strconv.ParseBool(value); err != nil || !isVerified {
			return c.listValues("email")
		}
	}
	return nil
}

// listTrustedValues is listValues without an unverified email address, which anybody could have entered. Providers
// copy the address into other claims, such as preferred_username. Only sub is always the provider's own.
func (c claims) listTrustedValues(path string) []string {
	values := c.listValues(path)
	if path == "sub" {
		return values
	}
	for _, address := range c.listUnverifiedEmails() {
		values = slices.DeleteFunc(values, func(value string) bool { return strings.EqualFold(value, address) })
	}
	return values
}

func decodeAs[T any](raw json.RawMessage) (value T, ok bool) {
	err := json.Unmarshal(raw, &value)
	return value, err == nil
}

// condition asks a claim for a value, such as groups=/stores/*.
type condition struct {
	claim          string
	prefix, suffix string // around the wildcard; without one, prefix is the whole value
	hasWildcard    bool
	name           string // the location or brand that follows the arrow
}

func parseCondition(text string) (c condition, err error) {
	test, name, hasArrow := strings.Cut(text, " ->")
	claim, value, _ := strings.Cut(test, "=")
	value = strings.TrimSpace(value)
	c.claim, c.name = strings.TrimSpace(claim), strings.TrimSpace(name)
	c.prefix, c.suffix, c.hasWildcard = strings.Cut(value, "*")
	switch {
	case c.claim == "" || value == "":
		return c, errors.New("want CLAIM=VALUE, such as groups=staff")
	case strings.Contains(c.suffix, "*"):
		return c, errors.New("a value may contain at most one *")
	case hasArrow && c.name == "":
		return c, errors.New("a location or brand must follow the arrow, as in CLAIM=VALUE -> NAME")
	}
	return c, nil
}

// listMatches returns what the wildcard stands for in each value that fits, or "" if there is no wildcard.
func (c condition) listMatches(all claims) (matches []string) {
	for _, value := range all.listTrustedValues(c.claim) {
		rest, hasPrefix := strings.CutPrefix(value, c.prefix)
		middle, hasSuffix := strings.CutSuffix(rest, c.suffix)
		if hasPrefix && hasSuffix && c.hasWildcard == (middle != "") {
			matches = append(matches, middle)
		}
	}
	return matches
}

func (c claims) satisfies(cond condition) bool { return len(cond.listMatches(c)) > 0 }
