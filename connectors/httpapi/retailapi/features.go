package retailapi

import (
	"net/http"
	"slices"

	"anabranch.dev/connectors/httpapi"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/retailapi/tenancy"
	"anabranch.dev/operators/policy"
	"anabranch.dev/operators/service"
	"anabranch.dev/operators/trace"
)

// Features returns all of retail's features. They hold no state, so several servers may share them.
func Features() []httpapi.Feature { return FeaturesWith(nil) }

// FeaturesWith is [Features] for a program that can run backtests.
func FeaturesWith(backtests Backtester) []httpapi.Feature {
	return []httpapi.Feature{
		{Domain: newDomain()},
		{AddRoutes: addSwitches},
		{AddRoutes: addNames},
		{AddRoutes: addStockRoutes},
		{AddRoutes: addStockHistoryRoutes},
		{AddRoutes: addAvailabilityRoutes},
		{AddRoutes: addTagRoutes},
		{AddRoutes: addEPCISRoutes},
		{AddRoutes: addOrderRoutes},
		{AddRoutes: addChangeRoutes},
		{AddRoutes: addDecisionRoutes},
		{AddRoutes: addQuoteRoutes},
		{AddRoutes: addCouponRoutes},
		{AddRoutes: addReturnRoutes},
		{AddRoutes: addImportRoutes},
		{AddRoutes: addCustomerRoutes},
		{AddRoutes: addAlertRoutes},
		{AddRoutes: addActionRoutes},
		{AddRoutes: addRecommendationRoutes},
		{AddRoutes: addGuideRoutes},
		{AddRoutes: addPolicyRoutes},
		{AddRoutes: backtests.addRoutes},
		{AddRoutes: addReportRoutes},
		{AddRoutes: addShelfRules},
		{AddRoutes: addCreditRules},
		{AddRoutes: addServiceRoutes},
		{AddRoutes: addProposalRules},
	}
}

// accessEntries holds the entries of all features.
var accessEntries = slices.Concat(referenceEntries, stockEntries, tagEntries, orderEntries, reservationEntries,
	decisionEntries, couponEntries, customerEntries, alertEntries, policyEntries, shelfEntries,
	creditEntries, serviceEntries, proposalEntries)

func newDomain() *httpapi.Domain {
	return &httpapi.Domain{
		Declares:  isShipped,
		NewPolicy: newAccessPolicy,
		Forecast:  forecastEvent,
		Tags:      operationTags,
		Codes: map[int][]string{
			http.StatusBadRequest:          {codeKeyMissing},
			http.StatusNotFound:            {codeShared, codeStaff, codeErased},
			http.StatusNotAcceptable:       {codeNotAcceptable},
			http.StatusConflict:            append([]string{codeOrderExists, tenancy.CodeAmbiguous, problem.CodeRefused, trace.CodeIDTaken, policy.CodeChanged, service.CodeTransferRefused}, orderConflicts...),
			http.StatusUnprocessableEntity: {codeKeyReused},
		},
		Matches: hasStockAndOrders,
		Title:   "Anabranch",
		Description: "Live stock, orders, customers and decisions of an Anabranch cluster. " +
			"If a key can't appear in a path ('.', '..', '/'), " +
			"put '-' in the path and pass the key in the query parameter key: /v1/stock/-?key=..",
		LiveExample: "allocation.decided,allocation.failed",
	}
}

// The problem codes that only retail's routes have.
const (
	// API error (400): An order's `Idempotency-Key` header is missing or invalid. Send 1 to 255 bytes of plain UTF-8 text.
	codeKeyMissing = "idempotency_key_missing"
	// API error (422): This `Idempotency-Key` was already used with a different request body.
	codeKeyReused = "idempotency_key_reused"
	// API error (409): An order with this number was already placed with different content, or was imported.
	codeOrderExists = "order_exists"
	// API error (406): An EPCIS endpoint supports none of the media types in the `Accept` header.
	codeNotAcceptable = "not_acceptable"
	// API error (404): The identifier is shared by too many people to identify a customer.
	codeShared = "identifier_shared"
	// API error (404): The identifier belongs to an employee, and employees have no profiles.
	codeStaff = "identifier_of_staff"
	// API error (404): The person's data was erased.
	codeErased = "person_erased"
)
