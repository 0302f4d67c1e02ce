package acceptance

import (
	"fmt"
	"slices"
	"strings"
)

const maskedSentence = "(a sentence)"

// proseFields hold a sentence, which may be reworded, or a code, which has no blanks and must stay.
var proseFields = []string{"because", "message", "detail", "why", "reason", "help", "bound"}

// maskUnstoredWording replaces, in place, the sentences that a node composes when a path is read.
func maskUnstoredWording(path string, response any) {
	object, _ := response.(map[string]any)
	items, _ := object["items"].([]any)
	switch path, _, _ = strings.Cut(path, "?"); {
	case strings.HasPrefix(path, "reports/"):
		columns, _ := object["columns"].([]any)
		maskField(columns, "help")
		for _, field := range []string{"limits", "warnings"} {
			sentences, _ := object[field].([]any)
			for i := range sentences {
				sentences[i] = maskedSentence
			}
		}
	case path == "alerts":
		isStoredOffer := func(item any) bool {
			customer, _ := item.(map[string]any)["customer"].(string)
			return customer != ""
		}
		maskField(slices.DeleteFunc(slices.Clone(items), isStoredOffer), "message")
	case path == "proposals":
		maskField(items, "because")
	case strings.HasSuffix(path, "/recommendations"):
		maskField(items, "message")
	}
}

// maskField leaves a missing or empty text as it is, so that its loss still shows.
func maskField(objects []any, field string) {
	for _, item := range objects {
		object := item.(map[string]any)
		if text, _ := object[field].(string); text != "" {
			object[field] = maskedSentence
		}
	}
}

// listDifferences lists what a response or record lacks of the release's.
func (s *stored) listDifferences(want, got any, at string) []string {
	if s.format >= 4 {
		want, got = selectPromised(want, ""), selectPromised(got, "")
	}
	return lacks(want, got, at)
}

// selectPromised returns a copy of a field's JSON value without what a later release may change.
func selectPromised(value any, field string) any {
	switch v := value.(type) {
	case string:
		if slices.Contains(proseFields, field) && strings.Contains(v, " ") {
			return maskedSentence
		}
	case []any:
		items := make([]any, len(v))
		for i, item := range v {
			items[i] = selectPromised(item, field)
		}
		return items
	case map[string]any:
		return selectPromisedFields(v)
	}
	return value
}

func selectPromisedFields(object map[string]any) map[string]any {
	fields := map[string]any{}
	for name, value := range object {
		fields[name] = selectPromised(value, name)
	}
	if _, isList := fields["items"]; isList {
		delete(fields, "next")
	}
	if columns, isReport := fields["columns"].([]any); isReport {
		delete(fields, "limits")
		delete(fields, "warnings")
		nameReportCells(fields, columns)
	}
	return fields
}

// nameReportCells keys a report's columns and cells by name, so that a new column is like a new field.
func nameReportCells(report map[string]any, columns []any) {
	var names []string
	types := map[string]any{}
	for _, c := range columns {
		column := c.(map[string]any)
		name := fmt.Sprint(column["name"])
		names = append(names, name)
		types[name] = column["type"]
	}
	report["columns"] = types
	for _, part := range []string{"rows", "totals"} {
		rows, _ := report[part].([]any) // a report may have neither
		for i, row := range rows {
			cells := map[string]any{}
			for j, cell := range row.([]any) {
				cells[names[j]] = cell
			}
			rows[i] = cells
		}
	}
}
