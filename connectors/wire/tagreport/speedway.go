package tagreport

import (
	"bytes"
	"cmp"
	"net/url"
	"strings"

	"anabranch.dev/connectors/wire/document"
)

// isSpeedwayForm recognises the form that Impinj's Speedway Connect posts: a table in two fields.
func isSpeedwayForm(_ string, value []byte) bool {
	return value[0]-'a' < 26 && bytes.Contains(value, []byte("field_names=")) && bytes.Contains(value, []byte("field_values="))
}

// translateSpeedwayForm converts the form to the JSON that the same program can send.
func translateSpeedwayForm(value []byte, maxBytes int) (json []byte, code string) {
	form := map[string]string{}
	for pair := range strings.SplitSeq(string(value), "&") { // url.ParseQuery refuses a semicolon
		name, text, _ := strings.Cut(pair, "=")
		if plain, err := url.QueryUnescape(text); err == nil {
			text = plain
		}
		form[name] = text
	}
	unquote := func(s string) string { return strings.Trim(s, "\" \r\n") }
	delimiter := cmp.Or(strings.Trim(form["field_delim"], `"`), ",")
	names := strings.FieldsFunc(form["field_names"], func(r rune) bool { return r == ',' || r == rune(delimiter[0]) })
	var t document.Builder
	t.BeginObject("")
	t.AddString("reader_name", unquote(form["reader_name"]))
	t.AddString("mac_address", unquote(form["mac_address"]))
	t.BeginList("tag_reads")
	rows := strings.ReplaceAll(form["field_values"], cmp.Or(form["line_ending"], "\n"), "\n")
	for row := range strings.FieldsFuncSeq(rows, func(r rune) bool { return r == '\n' || r == '\r' }) {
		if len(t.Text) > maxBytes { // it will be refused for its size
			break
		}
		t.BeginObject("")
		cells := strings.Split(row, delimiter)
		for i := range min(len(cells), len(names)) {
			if cell := unquote(cells[i]); cell != "" {
				t.AddString(names[i], cell)
			}
		}
		t.EndContainer('}')
	}
	t.EndContainer(']')
	t.EndContainer('}')
	return t.Text, ""
}
