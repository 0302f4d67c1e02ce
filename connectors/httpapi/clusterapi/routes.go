package clusterapi

import (
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// adminAPI has the handlers of all routes in this package.
type adminAPI struct {
	cluster  connectors.Cluster
	audit    access.AuditFunc
	brokers  []string
	switches *route.Switches
}

// AddRoutes adds all routes but those of [AddErasureRoutes]. brokers are the node's Kafka addresses,
// which the status shows to producers.
func AddRoutes(r *route.Router, cluster connectors.Cluster, audit access.AuditFunc, brokers []string) {
	a := &adminAPI{cluster: cluster, audit: audit, brokers: brokers, switches: &r.Switches}
	a.addStatusRoutes(r)
	a.addPlacementRoutes(r)
	a.addMemberRoutes(r)
	a.addRepairRoutes(r)
	a.addFailoverRoutes(r)
	a.addRepublishRoutes(r)
	a.addTopicRoutes(r)
	a.addSnapshotRoutes(r)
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
