package route

import (
	"fmt"
	"strings"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/validation"

	"anabranch.dev/connectors/httpapi/problem"
)

// Limit (api): Invalid fields and parameters that one error lists.
// Beyond (refusal): The `detail` ends with `[truncated: there are more errors]`.
const maxListedErrors = 20

// describeErrors returns the detail of a problem with validation errors.
func describeErrors(summary string, errs []*huma.ErrorDetail) string {
	parts := []string{summary}
	for _, e := range errs[:min(len(errs), maxListedErrors)] {
		parts = append(parts, describeError(*e))
	}
	if len(errs) > maxListedErrors {
		parts = append(parts, "[truncated: there are more errors]")
	}
	return strings.Join(parts, "; ")
}

// describeError quotes no object, no array and no value of an unknown field. They may be large and may hold a token.
func describeError(e huma.ErrorDetail) string {
	e.Location = problem.Truncate(e.Location, problem.MaxQuotedBytes)
	if e.Message == validation.MsgUnexpectedProperty || e.Value == nil && e.Location != "" { // huma omits large values
		return fmt.Sprintf("%s (%s)", e.Message, e.Location)
	}
	switch value := e.Value.(type) {
	case map[string]any, []any:
		return fmt.Sprintf("%s (%s)", e.Message, e.Location)
	case string, []string:
		e.Value = problem.Truncate(fmt.Sprint(value), problem.MaxQuotedBytes)
	}
	return e.Error()
}
