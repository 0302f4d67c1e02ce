package httpapi

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/contract"
	"anabranch.dev/operators"
	"anabranch.dev/topology"
)

// schemas completes the OpenAPI document with what huma can't derive from Go types: raw bodies
// and problems.
type schemas struct {
	registry huma.Registry
	plan     *topology.Plan
	answers  map[string]reflect.Type // by the name of their schema
}

// registerSchema registers a schema under a name and returns a reference to it.
func (s *schemas) registerSchema(name string, schema *huma.Schema) *huma.Schema {
	s.registry.Map()[name] = schema
	return referTo(name)
}

func referTo(name string) *huma.Schema { return &huma.Schema{Ref: "#/components/schemas/" + name} }

func anyObject() *huma.Schema { return &huma.Schema{Type: huma.TypeObject, AdditionalProperties: true} }

// describeAnswer returns the schema of a query's answer, by reference unless another schema has the name.
func (s *schemas) describeAnswer(q *operators.QueryPort, name string) *huma.Schema {
	answer := q.NewAnswer()
	if s.answers[name] == reflect.TypeOf(answer) { // comparing large schemas would take half of the API's start
		return referTo(name)
	}
	schema := contract.OutputSchema(answer)
	if other := s.registry.Map()[name]; other != nil && !reflect.DeepEqual(other, schema) {
		return schema
	}
	s.answers[name] = reflect.TypeOf(answer)
	return s.registerSchema(name, schema)
}

// describeEvent returns the schema of an input event's body, with an optional envelope.
func (s *schemas) describeEvent(eventType string) *huma.Schema {
	if in := s.plan.Input(eventType); in != nil {
		if body := contract.RequestSchema(in); body != nil {
			return s.registerSchema(eventType, body)
		} else if !isShipped(in.Port.New()) {
			return contract.CustomRequestSchema(in)
		}
	}
	return anyObject()
}

// describeOrderBody returns the schema of an order whose number may be left out.
func (s *schemas) describeOrderBody() *huma.Schema {
	in := s.plan.Input("order.placed")
	if in == nil || contract.RequestSchema(in) == nil {
		return anyObject()
	}
	body := contract.RequestSchema(in)
	body.Required = slices.DeleteFunc(body.Required, func(name string) bool { return name == "order" })
	return s.registerSchema("OrderBody", body)
}

// describeAnyEvent returns the schema of any input event of the plan, with type and id required.
func (s *schemas) describeAnyEvent() *huma.Schema {
	union := &huma.Schema{Description: "one event with its envelope; source and time may be left out. An array or lines of up to 1,000 such events are taken too"}
	for _, in := range s.plan.Inputs {
		if contract.RequestSchema(in) == nil && isShipped(in.Port.New()) {
			continue // internal to the API
		}
		union.AnyOf = append(union.AnyOf, &huma.Schema{AllOf: []*huma.Schema{s.describeEvent(in.Type), {Required: []string{"id", "type"}}}})
	}
	return union
}

// documentOperation sets a registered operation's problems and body schemas; huma describes raw bodies
// as binary.
func (s *schemas) documentOperation(op *huma.Operation, request, response *huma.Schema) {
	if request != nil {
		op.RequestBody.Content["application/json"].Schema = request
	}
	if response != nil {
		op.Responses[strconv.Itoa(http.StatusOK)].Content = map[string]*huma.MediaType{
			"application/json": {Schema: response}}
	}
	for _, own := range []string{"default", "422", "500"} {
		delete(op.Responses, own)
	}
	for _, status := range problemStatuses(op.Path, op.Method) {
		op.Responses[strconv.Itoa(status)] = s.describeProblem(status)
	}
}

// describeProblem describes the problem documents of one status.
func (s *schemas) describeProblem(status int) *huma.Response {
	r := &huma.Response{Description: fmt.Sprintf("A problem document (RFC 9457). Codes: %s.", strings.Join(codesByStatus[status], ", ")),
		Content: map[string]*huma.MediaType{"application/problem+json": {
			Schema: s.registry.Schema(reflect.TypeFor[Problem](), true, "Problem")}}}
	if slices.Contains([]int{http.StatusTooManyRequests, http.StatusServiceUnavailable}, status) {
		r.Headers = map[string]*huma.Param{"Retry-After": {Description: "seconds", Schema: &huma.Schema{Type: huma.TypeInteger}}}
	}
	return r
}

// problemStatuses lists the error statuses that an operation may return.
func problemStatuses(path, method string) []int {
	if !strings.HasPrefix(path, "/v1/") {
		return nil
	}
	list := []int{http.StatusUnauthorized, http.StatusForbidden, http.StatusUnprocessableEntity}
	if path == livePath {
		return append(list, http.StatusTooManyRequests)
	}
	list = append(list, http.StatusServiceUnavailable, http.StatusGatewayTimeout)
	if isRateLimited(path) || method == http.MethodPost {
		list = append(list, http.StatusTooManyRequests)
	}
	if method != http.MethodGet {
		list = append(list, http.StatusRequestTimeout, http.StatusConflict, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType)
	}
	return append(list, http.StatusBadRequest, http.StatusNotFound)
}
