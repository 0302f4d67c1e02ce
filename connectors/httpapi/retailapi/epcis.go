package retailapi

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/epcis"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/operators/event"
)

const (
	epcisPath    = "/v1/epcis"
	epcisVersion = "2.0.0"
	stageArchive = "epcis_archive"
	stageIndex   = "epcis_index"
)

// addEPCISRoutes adds the capture and event resources of EPCIS 2.0's REST binding (§12).
func addEPCISRoutes(r *route.Router, parts backend.Parts) {
	r.AddWrapper(func(next http.Handler) http.Handler { return followEPCISBinding(parts.MaxBodyBytes, next) })
	if parts.Plan.Input(event.TypeEPCIS) == nil {
		return
	}
	captures := &captureAPI{parts}
	senders := access.Allow(access.ScopeNone, access.RoleAct)
	addEPCISRoute(r, route.Route{Pattern: "POST /v1/epcis/capture", Rule: senders,
		ID: "capture-epcis-document", Summary: "Capture an EPCIS document", Request: route.AnyObject(), Status: http.StatusAccepted}, captures.captureDocument)
	addEPCISRoute(r, route.Route{Pattern: "GET /v1/epcis/capture/{id}", Rule: senders,
		ID: "get-epcis-capture", Summary: "The outcome of a capture"}, captures.getCaptureJob)
	addEPCISRoute(r, route.Route{Pattern: "POST /v1/epcis/events", Rule: senders,
		ID: "capture-epcis-event", Summary: "Capture one EPCIS event", Request: route.AnyObject(), Status: http.StatusCreated}, captures.captureEvent)

	var conditions []*huma.Param
	for _, name := range epcis.Parameters() {
		conditions = append(conditions, &huma.Param{Name: name, In: "query", Schema: &huma.Schema{Type: huma.TypeString}})
	}
	queries := &epcisQueryAPI{parts}
	readers := access.Allow(access.ScopeNone, access.RoleStock)
	addEPCISRoute(r, route.Route{Pattern: "GET /v1/epcis/events", Rule: readers,
		ID: "query-epcis-events", Summary: "Query EPCIS events that meet all conditions; " +
			"separate alternative values with |. The Link header points to the next page",
		Parameters: conditions, TakesParameter: func(string) bool { return true }, // it refuses what it does not know
	}, queries.queryEvents)
	addEPCISRoute(r, route.Route{Pattern: "GET /v1/epcis/events/{id}", Rule: readers,
		ID: "get-epcis-event", Summary: "An EPCIS event and its error declarations, by hash or eventID"}, queries.getEvent)
}

// epcisResponse is a body with the headers of the binding.
type epcisResponse[B any] struct {
	Index      uint64 `header:"Anabranch-Index" doc:"the log index that the response reflects"`
	Version    string `header:"GS1-EPCIS-Version"`
	CBVVersion string `header:"GS1-CBV-Version"`
	Location   string `header:"Location" doc:"URL of the capture job or the captured event"`
	Link       string `header:"Link"`
	Body       B
}

// epcisEvent is an event in JSON-LD, as GS1's schema describes it.
type epcisEvent = json.RawMessage

func addEPCISRoute[I, B any](r *route.Router, op route.Route, fn func(context.Context, *I) (*epcisResponse[B], error)) {
	op.Verbatim = true
	registered := route.Add(r, op, func(ctx context.Context, in *I) (*epcisResponse[B], error) {
		out, err := fn(ctx, in)
		if err != nil {
			return nil, problem.Of("EPCIS", err)
		}
		out.Version, out.CBVVersion = epcisVersion, epcisVersion
		return out, nil
	})
	registered.Responses[strconv.Itoa(http.StatusNotAcceptable)] = r.Schemas.DescribeProblem(http.StatusNotAcceptable)
	// The document lists only headers that every answer has.
	if registered.Method == http.MethodGet {
		delete(registered.Responses["200"].Headers, "Location")
		delete(registered.Responses["200"].Headers, "Link")
	} else {
		delete(registered.Responses[strconv.Itoa(op.Status)].Headers, "Link")
		// Without a name, generators would declare the same class once for each media type.
		document := r.Schemas.RegisterSchema("EPCISBody", route.AnyObject())
		document.Type = huma.TypeObject
		registered.RequestBody.Content = map[string]*huma.MediaType{
			"application/json": {Schema: document}, "application/ld+json": {Schema: document},
			"application/xml": {Schema: &huma.Schema{Type: huma.TypeString}}}
	}
}

type idInput struct {
	ID string `path:"id"`
}

// EPCFormatInput is the notation in which events are asked for. Huma reads only exported embedded fields.
type EPCFormatInput struct {
	Format string `header:"GS1-EPC-Format" enum:"No_Preference,Always_GS1_Digital_Link,Always_EPC_URN,Never_Translates" doc:"EPC notation in the response; default: as captured"`
}
