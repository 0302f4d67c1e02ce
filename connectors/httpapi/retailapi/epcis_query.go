package retailapi

import (
	"context"
	"encoding/base64"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/epcis"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators/trace"
)

// epcisQueryAPI searches the archive of EPCIS events.
type epcisQueryAPI struct{ backend.Parts }

type eventsInput struct {
	PerPage   int    `query:"perPage" minimum:"1" default:"30" doc:"page size; values above 1,000 are treated as 1,000"`
	Token     string `query:"nextPageToken" doc:"from the Link header"`
	OrderBy   string `query:"orderBy" doc:"only eventTime is supported"`
	Direction string `query:"orderDirection" enum:"ASC,DESC" doc:"by default DESC with orderBy, else ASC"`
	Limit     int    `query:"eventCountLimit" minimum:"1" doc:"maximum number of events across all pages"`
	query     string
	EPCFormatInput
}

type eventInput struct {
	ID string `path:"id"`
	EPCFormatInput
}

// Resolve implements huma.Resolver.
func (in *eventsInput) Resolve(ctx huma.Context) []error {
	in.query = ctx.URL().RawQuery
	return nil
}

type queryDocument struct {
	Context []string  `json:"@context"`      // the JSON-LD context
	Type    string    `json:"type"`          // the EPCIS document type
	Version string    `json:"schemaVersion"` // the EPCIS version
	Created time.Time `json:"creationDate"`  // when the document was created
	// The query's results.
	Body struct {
		Results struct {
			Name string `json:"queryName" doc:"the query's name"`
			Body struct {
				Events []epcisEvent `json:"eventList" doc:"the matching events"`
			} `json:"resultsBody" doc:"what the query found"`
		} `json:"queryResults" doc:"the query and what it found"`
	} `json:"epcisBody"`
}

const (
	// Limit (api): EPCIS events on a page.
	// Beyond (steps): A larger `perPage` is lowered to the limit, and the next page has the rest.
	maxPageEvents = 1_000
	// Limit (api): Size of a page of EPCIS events.
	// Beyond (steps): The next page has the rest.
	maxPageBytes = 8 << 20
)

// eventSearch collects one page of events.
type eventSearch struct {
	stages   *backend.Stages
	query    *epcis.Query
	format   string // of codes
	limit    int
	deadline time.Time // then the page ends early, so that a long search goes on instead of timing out

	found []epcisEvent
	bytes int
	last  string // position of the last event dealt with
	index uint64
}

// errPageFull ends a search that may find more.
var errPageFull = errors.New("the page is full")

func (a *epcisQueryAPI) newSearch(q *epcis.Query, format string, limit int) *eventSearch {
	return &eventSearch{stages: a.Stages, query: q, format: format, limit: min(limit, maxPageEvents), deadline: time.Now().Add(a.Timeout / 4), found: []epcisEvent{}}
}

func (a *epcisQueryAPI) queryEvents(ctx context.Context, in *eventsInput) (*epcisResponse[queryDocument], error) {
	values, err := url.ParseQuery(strings.ReplaceAll(in.query, ";", "%3B")) // hashes have one
	if err != nil {
		return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter, err.Error())
	}
	q, span, fault := in.parseConditions(maps.Clone(values))
	if fault != nil {
		return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter, fault.Error())
	}
	s := a.newSearch(q, in.Format, in.PerPage)
	if in.Limit > 0 {
		s.limit = min(s.limit, in.Limit)
	}
	periods := span
	periods.From = trace.PeriodOf(span.From)
	err = s.scanRange(ctx, stageIndex, trace.KeyPeriods, periods, func(period *trace.Entry) error {
		return s.scanRange(ctx, stageArchive, period.Position, span, s.considerEntry)
	})
	if doubt := q.Doubt(); doubt != nil && in.Token == "" && (err == nil || len(s.found) > 0) {
		return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter, doubt.Error())
	}
	out := s.buildResponse()
	if !errors.Is(err, errPageFull) {
		return out, err
	}
	if in.Limit > 0 {
		if in.Limit == len(s.found) {
			return out, nil
		}
		values.Set("eventCountLimit", strconv.Itoa(in.Limit-len(s.found)))
	}
	values.Set("nextPageToken", base64.RawURLEncoding.EncodeToString([]byte(s.last)))
	out.Link = "<" + epcisPath + "/events?" + values.Encode() + `>; rel="next"`
	return out, nil
}

// parseConditions returns what to look for, and among which positions.
func (in *eventsInput) parseConditions(values url.Values) (*epcis.Query, trace.Range, *epcis.Fault) {
	for _, name := range []string{"perPage", "nextPageToken", "orderBy", "orderDirection", "eventCountLimit"} {
		values.Del(name)
	}
	span := trace.Range{Descending: in.Direction == "DESC" || in.Direction == "" && in.OrderBy != ""}
	q, fault := epcis.ParseQuery(values)
	last, err := base64.RawURLEncoding.DecodeString(in.Token)
	switch {
	case fault != nil:
		return nil, span, fault
	case in.OrderBy != "" && in.OrderBy != "eventTime":
		return nil, span, &epcis.Fault{Field: "orderBy", Reason: "only eventTime is supported"}
	case err != nil, in.Token != "" && !trace.IsPosition(string(last)):
		return nil, span, &epcis.Fault{Field: "nextPageToken",
			Reason: "is invalid: copy the value from the Link header of the previous page"}
	}
	if span.From = trace.PositionOf(q.From); q.Until != 0 {
		span.Until = trace.PositionOf(q.Until)
	}
	if in.Token != "" {
		span.SkipPast(string(last))
	}
	return q, span, nil
}

func (a *epcisQueryAPI) getEvent(ctx context.Context, in *eventInput) (*epcisResponse[queryDocument], error) {
	if err := backend.CheckKey("event", in.ID); err != nil {
		return nil, err
	}
	s := a.newSearch(&epcis.Query{}, in.Format, maxPageEvents)
	s.deadline = time.Now().Add(a.Timeout)
	err := s.scanRange(ctx, stageIndex, trace.IDKey(in.ID), trace.Range{}, func(e *trace.Entry) error {
		return s.scanRange(ctx, stageArchive, trace.PeriodOf(e.Position), trace.Range{From: e.Position, Until: e.Position + " "}, s.considerEntry)
	})
	switch {
	case errors.Is(err, errPageFull):
		return nil, problem.New(http.StatusBadRequest, problem.CodeBadParameter, "too many events have this id: query them by EQ_eventID")
	case err == nil && len(s.found) == 0:
		return nil, problem.Of("event "+in.ID, connectors.ErrNotFound)
	}
	return s.buildResponse(), err
}

// scanRange visits a key's entries, page by page.
func (s *eventSearch) scanRange(ctx context.Context, stage, key string, span trace.Range, visit func(*trace.Entry) error) error {
	for more := true; more; {
		page, index, err := backend.Query[trace.Page](ctx, s.stages, stage, "page", key, new(span), connectors.Linearizable)
		if errors.Is(err, connectors.ErrNotFound) {
			return nil
		} else if err != nil {
			return err
		}
		s.index, more = max(s.index, index), page.More
		for i := range page.Entries {
			if err := visit(&page.Entries[i]); err != nil {
				return err
			}
			span.SkipPast(page.Entries[i].Position)
		}
	}
	return nil
}

func (s *eventSearch) considerEntry(e *trace.Entry) error {
	body := epcis.AddRecordTime(e.Body, e.Recorded)
	switch matches, err := s.query.Matches(body); {
	case err != nil:
		return err
	case matches && (len(s.found) == s.limit || s.bytes > maxPageBytes), s.last != "" && time.Now().After(s.deadline):
		return errPageFull
	case matches:
		if body, err = epcis.TranslateCodes(body, s.format); errors.Is(err, epcis.ErrNoURN) {
			return problem.New(http.StatusNotAcceptable, codeNotAcceptable, err.Error())
		} else if err != nil {
			return err
		}
		s.found, s.bytes = append(s.found, body), s.bytes+len(body)
	}
	s.last = e.Position
	return nil
}

func (s *eventSearch) buildResponse() *epcisResponse[queryDocument] {
	doc := queryDocument{Context: []string{epcis.Context}, Type: "EPCISQueryDocument", Version: "2.0", Created: time.Now().UTC()}
	doc.Body.Results.Name, doc.Body.Results.Body.Events = "SimpleEventQuery", s.found
	return &epcisResponse[queryDocument]{Index: s.index, Body: doc}
}
