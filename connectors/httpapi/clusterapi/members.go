package clusterapi

import (
	"context"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
)

// addMemberRoutes adds the routes that add, drain and remove nodes.
func (a *adminAPI) addMemberRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/add", Rule: access.OperatorsOnly,
		ID: "add-node", Summary: "Let a node that waits with an empty directory into the running cluster"},
		func(ctx context.Context, in *addInput) (*route.Response[membershipAnswerBody], error) {
			m, err := a.cluster.AddNode(ctx, in.Body.Node, in.Body.Peer)
			return a.answerMembership(ctx, "add node", m, err)
		})
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/drain", Rule: access.OperatorsOnly,
		ID: "drain-node", Summary: "Take the leaderships from a node, or allow them to it again"},
		func(ctx context.Context, in *drainInput) (*route.Response[membershipAnswerBody], error) {
			m, err := a.cluster.DrainNode(ctx, in.Body.Node, in.Body.Undo)
			return a.answerMembership(ctx, "drain node", m, err)
		})
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/remove", Rule: access.OperatorsOnly,
		ID: "remove-node", Summary: "Take a drained node out of the cluster, or one that does not answer"},
		func(ctx context.Context, in *removeInput) (*route.Response[membershipAnswerBody], error) {
			m, err := a.cluster.RemoveNode(ctx, in.Body.Node, in.Body.Force)
			return a.answerMembership(ctx, "remove node", m, err)
		})
}

type addInput struct {
	Body struct {
		Node string `json:"node" minLength:"1" maxLength:"64" doc:"id of the node"`
		Peer string `json:"peer" minLength:"1" maxLength:"300" doc:"where the other nodes reach it, host:port"`
	}
}

type drainInput struct {
	Body struct {
		Node string `json:"node" minLength:"1" maxLength:"64" doc:"id of the node"`
		Undo bool   `json:"undo,omitempty" doc:"it may lead again"`
	}
}

type removeInput struct {
	Body struct {
		Node  string `json:"node" minLength:"1" maxLength:"64" doc:"id of the node"`
		Force bool   `json:"force,omitempty" doc:"also one that was not drained, if it does not answer"`
	}
}

type membershipAnswerBody struct {
	Node    string `json:"node"`
	State   string `json:"state" enum:"member,joining,draining,leaving,removed" doc:"where it stands; what follows from it is carried out by and by"`
	Members int    `json:"members" doc:"nodes of the cluster"`
	Version uint64 `json:"version" doc:"changes of the members since the cluster was formed"`
}

// answerMembership turns the result of a membership change into its response.
func (a *adminAPI) answerMembership(ctx context.Context, what string, m connectors.Membership, err error) (*route.Response[membershipAnswerBody], error) {
	if err != nil {
		return nil, problemOfAdmin(what, err)
	}
	return backend.RespondWithIndex(ctx, a.cluster, what+" is decided; status", membershipAnswerBody(m))
}
