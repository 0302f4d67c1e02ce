package retailapi

import (
	"net/http"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/operators/trace"
)

// Features returns all of retail's features. They hold no state, so several servers may share them.
func Features() []httpapi.Feature {
	return []httpapi.Feature{
		{Domain: newDomain()},
		{AddRoutes: addStockRoutes},
		{AddRoutes: addTagRoutes},
		{AddRoutes: addEPCISRoutes},
		{AddRoutes: addOrderRoutes},
		{AddRoutes: addChangeRoutes},
		{AddRoutes: addDecisionRoutes},
		{AddRoutes: addQuoteRoutes},
		{AddRoutes: addCouponRoutes},
		{AddRoutes: addImportRoutes},
		{AddRoutes: addCustomerRoutes},
		{AddRoutes: addAlertRoutes},
		{AddRoutes: addActionRoutes},
		{AddRoutes: addRecommendationRoutes},
		{AddRoutes: addPolicyRoutes},
		{AddRoutes: addReportRoutes},
		{AddRoutes: addShelfRules},
		{AddRoutes: addCreditRules},
		{AddRoutes: addServiceRules},
		{AddRoutes: addProposalRules},
	}
}

func newDomain() *httpapi.Domain {
	return &httpapi.Domain{
		Declares:  isShipped,
		NewPolicy: newAccessPolicy,
		Codes: map[int][]string{
			http.StatusBadRequest:          {codeKeyMissing},
			http.StatusNotFound:            {codeShared, codeStaff, codeErased},
			http.StatusNotAcceptable:       {codeNotAcceptable},
			http.StatusConflict:            append([]string{codeOrderExists, problem.CodeRefused, trace.CodeIDTaken}, orderConflicts...),
			http.StatusUnprocessableEntity: {codeKeyReused},
		},
		Matches: hasStockAndOrders,
		Title:   "Anabranch",
		Description: "Live stock, orders, customers and decisions of an Anabranch cluster. " +
			"A key that can't stand in a path ('.', '..', '/') is given as '-' there and as key in the query: /v1/stock/-?key=..",
		LiveExample: "allocation.decided,allocation.failed",
	}
}

// The problem codes that only retail's routes have.
const (
	codeKeyMissing    = "idempotency_key_missing"
	codeKeyReused     = "idempotency_key_reused"
	codeOrderExists   = "order_exists"
	codeNotAcceptable = "not_acceptable"
	codeShared        = "identifier_shared"
	codeStaff         = "identifier_of_staff"
	codeErased        = "person_erased"
)
