package clusterapi

import (
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// AddRoutes adds all routes but those of [AddErasureRoutes]. brokers are the node's Kafka addresses,
// which the status shows to producers.
func AddRoutes(r *route.Router, cluster connectors.Cluster, audit access.AuditFunc, brokers []string) {
	status := &statusAPI{cluster: cluster, brokers: brokers, switches: &r.Switches}
	status.addRoutes(r)
	(&placementAPI{cluster: cluster, status: status}).addRoutes(r)
	(&memberAPI{cluster: cluster}).addRoutes(r)
	(&repairAPI{cluster: cluster}).addRoutes(r)
	(&topicAPI{cluster: cluster}).addRoutes(r)
	(&snapshotAPI{cluster: cluster, audit: audit}).addRoutes(r)
}

// problemOfAdmin is [problem.OfCommand] for a change to the cluster itself, where an unclassified
// error means that the cluster's current state does not allow it.
func problemOfAdmin(what string, err error) *problem.Problem {
	p := problem.OfCommand(what, err)
	if p.Code == problem.CodeInternal {
		return problem.New(http.StatusConflict, problem.CodeRefused, p.Detail)
	}
	return p
}
