package wire

import (
	"cmp"
	"net/url"
	"strings"
	"unicode/utf8"

	"anabranch.dev/connectors/wire/internal/notation"
	"anabranch.dev/operators/event"
)

// This file takes the campaign out of a URL before its query is dropped. Anybody can write anything there, so only
// three parameters are read, and a value that may name a person is left out. utm_term and utm_content often do.

// unnamedCampaign is what analytics tools call the campaign of a link that has only a source or a medium.
const unnamedCampaign = "(not set)"

// ReadUTM returns the campaign that a URL or its query names, or nil. Single-page shops have their query in the fragment.
func ReadUTM(address string) *event.UTM {
	start := strings.IndexAny(address, "?#")
	if start < 0 {
		return nil
	}
	var campaign, id, source, medium string
	for parameter := range strings.FieldsFuncSeq(address[start:], func(r rune) bool { return r == '?' || r == '#' || r == '&' }) {
		name, value, _ := strings.Cut(strings.TrimPrefix(parameter, "amp;"), "=") // mail programs leave &amp; in links
		switch strings.ToLower(name) {
		case "utm_campaign":
			campaign = cmp.Or(campaign, unescapeValue(value))
		case "utm_id":
			id = cmp.Or(id, unescapeValue(value))
		case "utm_source":
			source = cmp.Or(source, unescapeValue(value))
		case "utm_medium":
			medium = cmp.Or(medium, unescapeValue(value))
		}
	}
	return NewUTM(cmp.Or(campaign, id), source, medium)
}

// unescapeValue leaves a percent sign that escapes nothing, as in "50%off", and decodes the rest. So do browsers.
func unescapeValue(value string) string {
	parts := strings.Split(strings.ReplaceAll(value, "+", " "), "%")
	for i, part := range parts[1:] {
		decoded, err := url.PathUnescape("%" + part)
		if err != nil {
			decoded = "%" + part
		}
		parts[i+1] = decoded
	}
	return strings.Join(parts, "")
}

// NewUTM returns what may be stored of a campaign's three names, or nil if that is nothing. A campaign may have
// many digits, since ad platforms number theirs.
func NewUTM(campaign, source, medium string) *event.UTM {
	utm := event.UTM{Campaign: cleanUTMValue(campaign), Source: cleanUTMValue(source), Medium: cleanUTMValue(medium)}
	for _, name := range []*string{&utm.Source, &utm.Medium} {
		if !looksLikeQuery([]byte(*name)) {
			*name = ""
		}
	}
	if utm == (event.UTM{}) {
		return nil
	}
	utm.Campaign = cmp.Or(utm.Campaign, unnamedCampaign)
	return &utm
}

// maxUTMBytes bounds a kept value; longer ones are likely prose or a token.
const maxUTMBytes = 256

// cleanUTMValue returns a copy, so that nothing else of the URL stays in memory. An address may have been escaped twice.
func cleanUTMValue(value string) string {
	value = strings.TrimSpace(value)
	hasAddress := strings.ContainsAny(value, "@＠") || strings.Contains(value, "%40")
	if hasAddress || len(value) > maxUTMBytes || !utf8.ValidString(value) || notation.HasControl([]byte(value)) {
		return ""
	}
	return strings.Clone(value)
}

// completeLanding gives a decoded click the campaign of its URL, unless it has named one itself.
func (r *reader) completeLanding(click *event.Click) {
	sent := cmp.Or(click.UTM, &event.UTM{})
	click.UTM = cmp.Or(NewUTM(sent.Campaign, sent.Source, sent.Medium), ReadUTM(string(r.taggedURL)))
	if click.UTM == nil {
		return
	}
	click.UTM.PageView = sent.PageView
	if r.kind.name == typePromotionClicked {
		click.Campaign = cmp.Or(click.Campaign, click.UTM.Campaign)
	}
}

const typePromotionClicked = "promotion.clicked"

// takesFromLanding reports whether a required field that is missing will be filled by [reader.completeLanding].
func (r *reader) takesFromLanding(name string) bool {
	if name != "campaign" || r.kind == nil || r.kind != kindsByName[typePromotionClicked] {
		return false
	}
	readText := func(object Value, member string) string {
		if v := object.Member(member); v.Kind == Text {
			return string(v.Bytes())
		}
		return ""
	}
	click := valueAt(r.doc, r.frame.node)
	utm := click.Member("utm")
	return NewUTM(readText(utm, "campaign"), readText(utm, "source"), readText(utm, "medium")) != nil ||
		ReadUTM(readText(click, "url")) != nil
}
