package retailapi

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
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/report"
)

// reportAPI computes reports from a view of the state.
type reportAPI struct {
	backend.Parts
	names *route.Names
}

// addReportRoutes adds the routes of reports. The role that a report needs depends on its measure.
func addReportRoutes(r *route.Router, parts backend.Parts) {
	if !hasStockAndOrders(parts.Plan) {
		return
	}
	a := &reportAPI{parts, &r.Names}
	route.Add(r, route.Route{Pattern: "GET /v1/reports", Rule: access.AnyToken.ForBrands(access.ScopeAny),
		ID: "list-reports", Summary: "The measures that can be reported, with their dimensions and columns"}, a.listReports)
	var filters []*huma.Param
	for _, d := range report.Dimensions {
		filters = append(filters, &huma.Param{Name: d.Name, In: "query", Description: "Only this value. " + d.Help, Schema: &huma.Schema{Type: huma.TypeString}})
	}
	op := route.Add(r, route.Route{Pattern: "GET /v1/reports/{measure}",
		Rule: allowOwn(access.RoleStock, access.RoleOrders, access.RoleCustomers, access.RoleAct).OrJob(access.RoleMarketer),
		ID:   "get-report", Summary: "Get a measure grouped by dimensions, as JSON or CSV",
		Description: "Each measure needs the role, or one of the job roles, that /v1/reports lists for it.",
		Parameters:  filters, Response: r.Schemas.DescribeType(reflect.TypeFor[ReportBody]())}, a.getReport)
	op.Responses["200"].Content["text/csv"] = &huma.MediaType{Schema: &huma.Schema{Type: huma.TypeString}}
	op.Responses["202"] = &huma.Response{Description: "The report is still being computed. Within a minute, " +
		"repeat the request on the same node with the returned run parameter.",
		Content: map[string]*huma.MediaType{"application/json": {Schema: r.Schemas.DescribeType(reflect.TypeFor[ReportProgress]())}}}
	r.Schemas.AllowUnknownNames(op)
}

// reportWait is how long a request waits for a report to end, before its progress is the answer.
const reportWait = time.Second

// ReportsBody describes what can be reported.
type ReportsBody struct {
	Measures   []report.Measure `json:"measures"`   // the available reports
	Dimensions []report.Column  `json:"dimensions"` // the columns by which rows can be grouped
}

// ReportProgress names the run of a report, and says how far it is.
type ReportProgress struct {
	Run     string `json:"run"` // the run that the progress refers to
	Percent int64  `json:"percent" doc:"percentage of the state that has been read; 0 while the report is queued"`
}

// ReportBody is a finished report.
type ReportBody struct {
	ReportProgress
	report.Answer
	route.DisplayNames
	RowCount int  `json:"row_count" doc:"number of rows across all pages"`
	HasMore  bool `json:"more_rows,omitempty" doc:"a further page follows"`
}

type reportsInput struct {
	Measure string `query:"measure" doc:"only this measure, and its dimensions"`
}

func (a *reportAPI) listReports(ctx context.Context, in *reportsInput) (*route.Response[ReportsBody], error) {
	if in.Measure == "" {
		return backend.RespondWithIndex(ctx, a.Cluster, "reports", ReportsBody{report.ListMeasures(a.Plan), report.Dimensions[:]})
	}
	m, err := a.findMeasure(in.Measure)
	if err != nil {
		return nil, err
	}
	dimensions := slices.DeleteFunc(slices.Clone(report.Dimensions[:]), func(d report.Column) bool { return !slices.Contains(m.Dimensions, d.Name) })
	return backend.RespondWithIndex(ctx, a.Cluster, "reports", ReportsBody{[]report.Measure{m}, dimensions})
}

func (a *reportAPI) findMeasure(name string) (report.Measure, error) {
	var names []string
	for _, m := range report.ListMeasures(a.Plan) {
		if m.Name == name {
			return m, nil
		}
		names = append(names, m.Name)
	}
	return report.Measure{}, problem.New(http.StatusNotFound, problem.CodeNotFound,
		"report "+name+": there is no such measure; the measures are "+strings.Join(names, ", "))
}

type reportInput struct {
	route.ReadInput
	Measure   string `path:"measure" example:"anonymous-orders"`
	By        string `query:"by" doc:"dimensions, separated by commas, or total for none; default: the measure's default_by"`
	From      string `query:"from" doc:"the first day, such as 2026-11-01"`
	To        string `query:"to" doc:"the last day"`
	Compare   string `query:"compare" enum:"previous,year" doc:"adds the figures of the period before from, or of the same period a year before"`
	LocalDays bool   `query:"local_days" doc:"use each location's local dates for a measure that otherwise uses UTC dates"`
	Format    string `query:"format" enum:"json,csv" default:"json"`
	Run       string `query:"run" doc:"run id from an earlier response to the same request; continues that report, or returns it again in any format"`

	Sort   string `query:"sort" doc:"the column to sort by, with a leading minus for descending order. Amounts are sorted per currency, and offset and limit then apply per currency"`
	Offset int    `query:"offset" minimum:"0" doc:"rows to skip"`
	Limit  int    `query:"limit" minimum:"1" doc:"maximum number of rows; default: all"`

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
	Index       uint64 `header:"Anabranch-Index" doc:"the log index of the first group that the report reflects"`
	ContentType string `header:"Content-Type"`
	Body        []byte
}

func (a *reportAPI) getReport(ctx context.Context, in *reportInput) (*reportResponse, error) {
	if err := a.admitReport(access.CallerOf(ctx), in); err != nil {
		return nil, err
	}
	if err := a.resolveFilters(ctx, in.filters); err != nil {
		return nil, problem.Of("report "+in.Measure, err)
	}
	q := report.Question{Measure: in.Measure, Filters: in.filters, From: in.From, To: in.To, Compare: in.Compare, LocalDays: in.LocalDays,
		Places: access.CallerOf(ctx).Locations, Brands: access.CallerOf(ctx).Brands, Consistency: in.Consistency}
	if in.By != "" {
		q.By = strings.Split(in.By, ",")
	}
	progress, answer, err := a.awaitReport(ctx, in.Run, q)
	body := ReportBody{ReportProgress: progress}
	if err == nil && answer != nil {
		body.RowCount = len(answer.Rows)
		answer, body.HasMore, err = answer.SelectPage(report.Page{Sort: in.Sort, Offset: in.Offset, Limit: in.Limit})
	}
	out := &reportResponse{Status: http.StatusOK, ContentType: "application/json"}
	switch {
	case errors.Is(err, report.ErrQuestion):
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, err.Error())
	case err != nil:
	case answer == nil:
		out.Status = http.StatusAccepted
		out.Body, err = json.Marshal(progress)
	case in.Format == "csv":
		out.Index, out.ContentType = answer.Positions[0].Index, "text/csv; charset=utf-8"
		out.Body, err = answer.MarshalCSV()
	default:
		out.Index, body.Answer = answer.Positions[0].Index, *answer
		_, body.DisplayNames = a.names.Find(ctx, findReportMentions(answer))
		out.Body, err = json.Marshal(body)
	}
	if err != nil {
		return nil, problem.Of("report "+in.Measure, err)
	}
	return out, nil
}

func (a *reportAPI) admitReport(c *access.Caller, in *reportInput) error {
	m, err := a.findMeasure(in.Measure)
	if err != nil {
		return err
	}
	what := "report " + in.Measure
	roles := []access.Role{access.Role(m.Role)}
	for _, job := range m.Jobs {
		roles = append(roles, access.Role(job))
	}
	switch err := c.RequireRole(what, roles...); {
	case err != nil:
		return err
	case c.IsTenant() && !m.ForBrands:
		return c.RequireAllBrands(what)
	case in.filters["brand"] != "" && !c.HasBrand(in.filters["brand"]):
		return c.RequireBrand(what, in.filters["brand"])
	case !m.HasPlaces():
		return c.RequireAllLocations(what)
	case in.filters["place"] != "":
		return c.RequireLocation(what, in.filters["place"])
	}
	return nil
}

// resolveFilters gives the names in a tenant's filters their stored form.
func (a *reportAPI) resolveFilters(ctx context.Context, filters map[string]string) (err error) {
	t := tenancy.Of(ctx, a.Stages)
	if sku := filters["sku"]; sku != "" {
		err = t.ResolveSKUs(ctx, &sku)
		filters["sku"] = sku
	}
	if campaign := filters["campaign"]; campaign != "" && err == nil {
		filters["campaign"], err = t.ResolveCampaign(ctx, campaign)
	}
	return err
}

// awaitReport starts a report, or continues the run with an id. The answer is nil if it has not ended in time.
func (a *reportAPI) awaitReport(ctx context.Context, id string, q report.Question) (_ ReportProgress, answer *report.Answer, err error) {
	viewer, ok := a.Cluster.(connectors.Viewer)
	if !ok {
		return ReportProgress{}, nil, connectors.ErrUnavailable
	}
	from := report.Source{Plan: a.Plan, Viewer: viewer}
	runs, served := route.Share(ctx, report.NewRuns)
	if !served { // without [httpapi.Serve], nobody would own a run that outlives its request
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
