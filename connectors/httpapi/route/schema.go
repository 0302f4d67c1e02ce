package route

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Schemas completes the OpenAPI document with what huma can't derive from Go types: raw bodies
// and problems.
type Schemas struct {
	registry     huma.Registry
	plan         *topology.Plan
	featureCodes map[int][]string        // by status
	answers      map[string]reflect.Type // by the name of their schema
	outputs      map[reflect.Type]bool   // all that DescribeOutput was given
}

// RegisterSchema registers a schema under a name and returns a reference to it.
func (s *Schemas) RegisterSchema(name string, schema *huma.Schema) *huma.Schema {
	s.registry.Map()[name] = schema
	return referTo(name)
}

// DescribeType returns a reference to the schema of a Go type, which has the type's name.
func (s *Schemas) DescribeType(t reflect.Type) *huma.Schema { return s.registry.Schema(t, true, "") }

// DescribeOutput returns the schema of a response that connectors/wire writes. Use it instead of
// [contract.OutputSchema], so that docs/generate finds the type and copies its comments.
func (s *Schemas) DescribeOutput(v state.Visitable) *huma.Schema {
	s.outputs[reflect.TypeOf(v)] = true
	return contract.OutputSchema(v)
}

func referTo(name string) *huma.Schema { return &huma.Schema{Ref: "#/components/schemas/" + name} }

// AnyObject returns the schema of an object with any members.
func AnyObject() *huma.Schema { return &huma.Schema{Type: huma.TypeObject, AdditionalProperties: true} }

// DescribeAnswer returns the schema of a query's answer, by reference unless another schema has the name.
func (s *Schemas) DescribeAnswer(q *operators.QueryPort, name string) *huma.Schema {
	answer := q.NewAnswer()
	if s.answers[name] == reflect.TypeOf(answer) { // comparing large schemas would take half of the API's start
		return referTo(name)
	}
	schema := s.DescribeOutput(answer)
	if other := s.registry.Map()[name]; other != nil && !reflect.DeepEqual(other, schema) {
		return schema
	}
	s.answers[name] = reflect.TypeOf(answer)
	return s.RegisterSchema(name, schema)
}

// DescribeEvent returns the schema of an input event's body, with an optional envelope.
func (s *Schemas) DescribeEvent(eventType string) *huma.Schema {
	if in := s.plan.Input(eventType); in != nil {
		if body := contract.RequestSchema(in); body != nil {
			body.Title = nameEventClass(eventType)
			return s.RegisterSchema(eventType, body)
		} else if !access.IsShippedEvent(in.Port.New()) {
			return contract.CustomRequestSchema(in)
		}
	}
	return AnyObject()
}

// nameEventClass returns the title of an event's schema, or "" if it needs none. Generators name a class after
// the title, or else after the schema, and would give the event staff and the response Staff the same name.
func nameEventClass(eventType string) string {
	if strings.Contains(eventType, ".") {
		return ""
	}
	return eventType + " event"
}

// DescribeAnyEvent returns the schema of any input event of the plan, or of a batch, with type and id required.
func (s *Schemas) DescribeAnyEvent() *huma.Schema {
	union := &huma.Schema{Description: "one event with its envelope; source and time are optional. " +
		"A JSON array or JSON Lines with up to 1,000 events is also accepted"}
	member := &huma.Schema{Required: []string{"id", "type"}}
	for _, in := range s.plan.Inputs {
		if contract.RequestSchema(in) == nil && access.IsShippedEvent(in.Port.New()) {
			continue // internal to the API
		}
		// Generators ignore a required field that is not also a property of the same schema.
		envelope := &huma.Schema{Type: huma.TypeObject, Required: member.Required,
			Properties: map[string]*huma.Schema{
				"id":   {Type: huma.TypeString},
				"type": {Type: huma.TypeString, Enum: []any{in.Type}},
			}}
		event := s.DescribeEvent(in.Type)
		union.AnyOf = append(union.AnyOf, &huma.Schema{Title: in.Type, AllOf: []*huma.Schema{event, envelope}})
		member.AnyOf = append(member.AnyOf, event)
	}
	union.AnyOf = append(union.AnyOf, &huma.Schema{Type: huma.TypeArray, Items: member})
	return union
}

// documentOperation sets a registered operation's problems and body schemas; huma describes raw bodies
// as binary.
func (s *Schemas) documentOperation(op *huma.Operation, route *Route) {
	if route.Request != nil {
		op.RequestBody.Content["application/json"].Schema = route.Request
	}
	if route.Response != nil {
		op.Responses[strconv.Itoa(http.StatusOK)].Content = map[string]*huma.MediaType{
			"application/json": {Schema: route.Response}}
	}
	for _, own := range []string{"default", "422", "500"} {
		delete(op.Responses, own)
	}
	for _, status := range problemStatuses(op.Path, op.Method, route.Streams) {
		op.Responses[strconv.Itoa(status)] = s.DescribeProblem(status)
	}
}

// DescribeProblem describes the problem documents of one status.
func (s *Schemas) DescribeProblem(status int) *huma.Response {
	r := &huma.Response{Description: fmt.Sprintf("A problem document (RFC 9457). Codes: %s.", strings.Join(listCodes(status, s.featureCodes[status]), ", ")),
		Content: map[string]*huma.MediaType{"application/problem+json": {
			Schema: s.DescribeType(reflect.TypeFor[problem.Problem]())}}}
	if slices.Contains([]int{http.StatusTooManyRequests, http.StatusServiceUnavailable}, status) {
		r.Headers = map[string]*huma.Param{"Retry-After": {Description: "seconds", Schema: &huma.Schema{Type: huma.TypeInteger}}}
	}
	return r
}

// problemStatuses lists the error statuses that an operation may return.
func problemStatuses(path, method string, streams bool) []int {
	if !strings.HasPrefix(path, "/v1/") {
		return nil
	}
	list := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusUnprocessableEntity}
	if streams {
		return append(list, http.StatusTooManyRequests)
	}
	list = append(list, http.StatusServiceUnavailable, http.StatusGatewayTimeout)
	if IsRateLimited(path) || method == http.MethodPost {
		list = append(list, http.StatusTooManyRequests)
	}
	if method != http.MethodGet {
		list = append(list, http.StatusRequestTimeout, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType)
	}
	return append(list, http.StatusBadRequest, http.StatusNotFound)
}

// codesByStatus lists the codes that any API has, for the OpenAPI document.
var codesByStatus = map[int][]string{
	http.StatusBadRequest:            {problem.CodeBadRequest, problem.CodeBadParameter, featureCodes, operators.CodeKeyInvalid, wire.CodeDryRun},
	http.StatusUnauthorized:          {problem.CodeTokenMissing},
	http.StatusForbidden:             {problem.CodeOriginForeign, problem.CodeRoleMissing, problem.CodeLocationForbidden, problem.CodeBrandForbidden},
	http.StatusNotFound:              {problem.CodeNotFound, problem.CodeUnknownPath, featureCodes, problem.CodeIndexOff},
	http.StatusRequestTimeout:        {problem.CodeTimeout},
	http.StatusConflict:              {featureCodes, problem.CodeRefused},
	http.StatusRequestEntityTooLarge: {problem.CodeTooLarge},
	http.StatusUnsupportedMediaType:  {problem.CodeMediaType},
	http.StatusUnprocessableEntity: {problem.CodeBadParameter, featureCodes, problem.CodeManyEvents,
		problem.CodeWrongType, "and the dead letter codes"},
	http.StatusTooManyRequests:    {problem.CodeOverloaded},
	http.StatusServiceUnavailable: {problem.CodeUnavailable, problem.CodeAuditFailed},
	http.StatusGatewayTimeout:     {problem.CodeUnknown, problem.CodeTimeout},
}

// featureCodes marks where the features' codes stand in a list. Without the mark they come last.
const featureCodes = ""

// listCodes returns the codes of a status, each once.
func listCodes(status int, ofFeatures []string) (codes []string) {
	all := slices.Concat(codesByStatus[status], []string{featureCodes})
	all = slices.Insert(all, slices.Index(all, featureCodes), ofFeatures...)
	for _, code := range all {
		if code != featureCodes && !slices.Contains(codes, code) {
			codes = append(codes, code)
		}
	}
	return codes
}
