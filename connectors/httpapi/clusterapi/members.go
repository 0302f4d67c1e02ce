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
		ID: "add-node", Summary: "Add a running node with an empty data directory to the cluster"},
		func(ctx context.Context, in *addInput) (*route.Response[membershipAnswerBody], error) {
			m, err := a.cluster.AddNode(ctx, in.Body.Node, in.Body.Peer)
			return a.answerMembership(ctx, "add node", m, err)
		})
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/drain", Rule: access.OperatorsOnly,
		ID: "drain-node", Summary: "Move leadership off a node, or allow the node to lead again"},
		func(ctx context.Context, in *drainInput) (*route.Response[membershipAnswerBody], error) {
			m, err := a.cluster.DrainNode(ctx, in.Body.Node, in.Body.Undo)
			return a.answerMembership(ctx, "drain node", m, err)
		})
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/remove", Rule: access.OperatorsOnly,
		ID: "remove-node", Summary: "Remove a drained or unreachable node from the cluster"},
		func(ctx context.Context, in *removeInput) (*route.Response[membershipAnswerBody], error) {
			m, err := a.cluster.RemoveNode(ctx, in.Body.Node, in.Body.Force)
			return a.answerMembership(ctx, "remove node", m, err)
		})
}

type addInput struct {
	Body struct {
		Node string `json:"node" minLength:"1" maxLength:"64" doc:"id of the node"`
		Peer string `json:"peer" minLength:"1" maxLength:"300" doc:"the node's peer address, as host:port"`
	}
}

type drainInput struct {
	Body struct {
		Node string `json:"node" minLength:"1" maxLength:"64" doc:"id of the node"`
		Undo bool   `json:"undo,omitempty" doc:"allow the node to lead again"`
	}
}

type removeInput struct {
	Body struct {
		Node  string `json:"node" minLength:"1" maxLength:"64" doc:"id of the node"`
		Force bool   `json:"force,omitempty" doc:"remove an unreachable node even if it was not drained"`
	}
}

type membershipAnswerBody struct {
	Node    string `json:"node"`
	State   string `json:"state" enum:"member,joining,draining,leaving,removed" doc:"the node's membership state; the resulting changes are made in the background"`
	Members int    `json:"members" doc:"number of nodes in the cluster"`
	Version uint64 `json:"version" doc:"number of membership changes since the cluster was created"`
}

// answerMembership turns the result of a membership change into its response.
func (a *adminAPI) answerMembership(ctx context.Context, what string, m connectors.Membership, err error) (*route.Response[membershipAnswerBody], error) {
	if err != nil {
		return nil, problemOfAdmin(what, err)
	}
	return backend.RespondWithIndex(ctx, a.cluster,
		what+": the change is committed, but the cluster status can't be read", membershipAnswerBody(m))
}
