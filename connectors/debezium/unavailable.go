package debezium

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
)

// Unavailable is the text in a column of [Change.Row] whose value is not known: PostgreSQL
// does not log a large (TOAST) value that an update left alone. It must not be taken for data.
const Unavailable = "__debezium_unavailable_value"

// placeholders are the forms of [Unavailable] in columns of text, of bytes and of arrays of numbers.
var placeholders = [][]byte{
	quoteText(Unavailable),
	quoteText(base64.StdEncoding.EncodeToString([]byte(Unavailable))),
	[]byte(strings.ReplaceAll(fmt.Sprint([]byte(Unavailable)), " ", ",")),
}

func hasPlaceholder(value []byte) bool {
	return slices.ContainsFunc(placeholders, func(p []byte) bool { return bytes.Contains(value, p) })
}

// restoreUnavailable takes unavailable columns from the old row. Those that it lacks too
// become the text [Unavailable], whatever their type.
func restoreUnavailable(row, before []byte) []byte {
	if !isObject(row) || !hasPlaceholder(row) {
		return row
	}
	old := map[string][]byte{}
	for _, m := range splitObject(before) {
		old[string(m.name)] = m.value
	}
	columns := splitObject(row)
	for i, m := range columns {
		if !hasPlaceholder(m.value) {
			continue
		}
		columns[i].value = quoteText(Unavailable)
		// An old row that holds only the key has null or an empty value here, and a large value is neither.
		if v := old[string(m.name)]; len(v) > len("null") && !hasPlaceholder(v) {
			columns[i].value = v
			delete(old, string(m.name)) // a repeated name must not multiply it
		}
	}
	return columns.joinMembers()
}
