package tokenfile

import (
	"strings"
	"testing"
)

func TestFaultyTokenLines(t *testing.T) {
	const secret = "a-token-of-the-shop"
	for rest, want := range map[string]string{
		" roles=stock,ordres":     ":1: role 2 in the list is unknown; use one of stock, orders,",
		" roles=":                 "roles is empty",
		" locations=":             "locations is empty",
		" locations=a,":           "a location is empty",
		" locations=5%":           "%25",
		" brands=a,":              "a brand is empty",
		" brands=a:b":             "no colon",
		"\n brands=north":         ":2: the line starts with a setting",
		" staff=":                 "staff is empty",
		" staff=5%":               "%25",
		" staff=" + secret:        "staff contains the token",
		"\n staff=g-1":            ":2: the line starts with a setting",
		" location=a":             "word 2 must be",
		" roles=stock orders":     "word 3 must be",
		" roles=stock roles=act":  "given twice",
		" name=a,roles=stock":     "the name must have at most",
		" name=" + secret:         "the name contains the token",
		" " + secret:              "word 2 must be",
		"\n locations=riverside":  ":2: the line starts with a setting",
		" roles=stock\n" + secret: ":2: an earlier line has the same token",
	} {
		_, err := Parse("tokens", secret+rest)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), secret) {
			t.Errorf("Parse(TOKEN%s) = %v; want %q, without the token", rest, err, want)
		}
	}
	if got, err := Parse("tokens", secret+"\r\n"+secret); err != nil || len(got) != 1 {
		t.Errorf("Parse of a repeated line = %v, %v; want one token", got, err)
	}
}

func TestTokenOfAnEmployee(t *testing.T) {
	const line = "a-token-of-the-shop roles=guide locations=harbour staff=g%201"
	if got, err := ParseLine(line); err != nil || got.Staff != "g 1" {
		t.Errorf("ParseLine(%s) = %+v, %v; want the staff %q", line, got, err, "g 1")
	}
	if _, err := Parse("tokens", line+"\n"+line+"2"); err == nil {
		t.Error("Parse takes one token for two employees")
	}
}
