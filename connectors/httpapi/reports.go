package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/report"
)

const (
	reportsPath = "/v1/reports"
	reportPath  = reportsPath + "/{measure}"
	reportWait  = time.Second // for a report to end, before its progress is the answer
)

// registerReports adds the routes of reports. The role that a report needs depends on its measure.
func (a *api) registerReports() {
	if !HasConsole(a.cfg.Plan) {
		return
	}
	a.setRule("GET "+reportsPath, allow(scopeAny, allRoles...))
	a.setRule("GET "+reportPath, allow(scopeOwn, RoleStock, RoleOrders, RoleCustomers, RoleAct))
	addTypedRoute(a, http.MethodGet, reportsPath, "list-reports", "The measures that can be reported, with their dimensions and columns", a.listReports)
	op := huma.Operation{Method: http.MethodGet, Path: reportPath, OperationID: "get-report", Summary: "A measure by some dimensions, as JSON or CSV",
		Description: "Each measure needs the one role that " + reportsPath + " names for it."}
	for _, d := range report.Dimensions {
		op.Parameters = append(op.Parameters, &huma.Param{Name: d.Name, In: "query", Description: "Only this value. " + d.Help, Schema: &huma.Schema{Type: huma.TypeString}})
	}
	responses := addRoute(a, op, nil, a.schemas.registry.Schema(reflect.TypeFor[ReportBody](), true, ""), a.getReport).Responses
	responses["200"].Content["text/csv"] = &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString}}
	responses["202"] = &huma.Response{Description: "The report is still being computed. Ask the same node the same question, with this run, within a minute.",
		Content: map[string]*huma.MediaType{"application/json": {Schema: a.schemas.registry.Schema(reflect.TypeFor[ReportProgress](), true, "")}}}
	a.schemas.allowUnknownNames(&huma.Operation{Responses: responses})
}

// ReportsBody describes what can be reported.
type ReportsBody struct {
	Measures   []report.Measure `json:"measures"`
	Dimensions []report.Column  `json:"dimensions"`
}

// ReportProgress names the run of a report, and says how far it is.
type ReportProgress struct {
	Run     string `json:"run"`
	Percent int64  `json:"percent" doc:"of the state that has been read; 0 while it waits for other reports"`
}

// ReportBody is a finished report.
type ReportBody struct {
	ReportProgress
	report.Answer
}

func (a *api) listReports(ctx context.Context, _ *struct{}) (*response[ReportsBody], error) {
	return respondWithIndex(ctx, a, "reports", ReportsBody{report.ListMeasures(a.cfg.Plan), report.Dimensions[:]})
}

type reportInput struct {
	ReadInput
	Measure string `path:"measure" example:"anonymous-orders"`
	By      string `query:"by" doc:"dimensions, separated by commas, or total for none; default: the measure's default_by"`
	From    string `query:"from" doc:"the first day, such as 2026-11-01"`
	To      string `query:"to" doc:"the last day"`
	Format  string `query:"format" enum:"json,csv" default:"json"`
	Run     string `query:"run" doc:"of an earlier answer to the same question: continues that report, or gives it again in any format"`

	filters map[string]string
}

// Resolve implements huma.Resolver. It refuses a repeated filter, of which only the first would count.
func (in *reportInput) Resolve(ctx huma.Context) (faults []error) {
	address := ctx.URL()
	given := address.Query()
	if len(given["by"]) > 1 {
		in.By = strings.Join(given["by"], ",")
	}
	in.filters = map[string]string{}
	for _, d := range report.Dimensions {
		if len(given[d.Name]) > 1 {
			faults = append(faults, &huma.ErrorDetail{Message: "a filter takes one value", Location: "query." + d.Name, Value: given[d.Name]})
		} else if value := given.Get(d.Name); value != "" {
			in.filters[d.Name] = value
		}
	}
	return faults
}

type reportResponse struct {
	Status      int
	Index       uint64 `header:"Anabranch-Index" doc:"log index of the first group that the report is true at"`
	ContentType string `header:"Content-Type"`
	Body        []byte
}

func (a *api) getReport(ctx context.Context, in *reportInput) (*reportResponse, error) {
	if err := a.admitReport(callerOf(ctx), in); err != nil {
		return nil, err
	}
	q := report.Question{Measure: in.Measure, Filters: in.filters, From: in.From, To: in.To, Places: callerOf(ctx).locations, Consistency: in.Consistency}
	if in.By != "" {
		q.By = strings.Split(in.By, ",")
	}
	progress, answer, err := a.awaitReport(ctx, in.Run, q)
	out := &reportResponse{Status: http.StatusOK, ContentType: "application/json"}
	switch {
	case errors.Is(err, report.ErrQuestion):
		return nil, newProblem(http.StatusUnprocessableEntity, codeBadParameter, err.Error())
	case err != nil:
	case answer == nil:
		out.Status = http.StatusAccepted
		out.Body, err = json.Marshal(progress)
	case in.Format == "csv":
		out.Index, out.ContentType = answer.Positions[0].Index, "text/csv; charset=utf-8"
		out.Body, err = answer.MarshalCSV()
	default:
		out.Index = answer.Positions[0].Index
		out.Body, err = json.Marshal(ReportBody{progress, *answer})
	}
	if err != nil {
		return nil, problemOf("report "+in.Measure, err)
	}
	return out, nil
}

func (a *api) admitReport(c *caller, in *reportInput) error {
	var names []string
	measures, what := report.ListMeasures(a.cfg.Plan), "report "+in.Measure
	for _, m := range measures {
		names = append(names, m.Name)
	}
	at := slices.Index(names, in.Measure)
	if at < 0 {
		return newProblem(http.StatusNotFound, codeNotFound, what+": there is no such measure; there are "+strings.Join(names, ", "))
	}
	switch err := c.requireRole(what, Role(measures[at].Role)); {
	case err != nil:
		return err
	case !measures[at].HasPlaces():
		return c.requireAllLocations(what)
	case in.filters["place"] != "":
		return c.requireLocation(what, in.filters["place"])
	}
	return nil
}

// reportRunsKey is the context key of the server's [report.Runs].
type reportRunsKey struct{}

// awaitReport starts a report, or continues the run with an id. The answer is nil if it has not ended in time.
func (a *api) awaitReport(ctx context.Context, id string, q report.Question) (_ ReportProgress, answer *report.Answer, err error) {
	viewer, ok := a.cfg.Cluster.(connectors.Viewer)
	if !ok {
		return ReportProgress{}, nil, connectors.ErrUnavailable
	}
	from := report.Source{Plan: a.cfg.Plan, Viewer: viewer}
	runs, served := ctx.Value(reportRunsKey{}).(*report.Runs)
	if !served { // without [Serve], nobody would own a run that outlives its request
		answer, err = report.Compute(ctx, from, q, nil)
		return ReportProgress{Percent: 100}, answer, err
	}
	var run *report.Run
	if id == "" {
		run, err = runs.Start(from, q)
	} else {
		run, err = runs.Find(id, q)
	}
	if err != nil {
		return ReportProgress{}, nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, reportWait)
	defer cancel()
	answer, err = run.Await(ctx)
	return ReportProgress{run.ID, run.Percent()}, answer, err
}
