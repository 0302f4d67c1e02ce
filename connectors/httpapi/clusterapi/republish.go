package clusterapi

import (
	"context"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// addRepublishRoutes adds the routes that repair state topics.
func (a *adminAPI) addRepublishRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/republish", Rule: access.OperatorsOnly,
		ID: "republish", Summary: "Start to make state topics equal to the state again"}, a.republishTopics)
	route.Add(r, route.Route{Pattern: "GET /v1/cluster/republish", Rule: access.OperatorsOnly,
		ID: "get-republish", Summary: "Show how far each state topic is republished"}, a.describeStateTopics)
}

// RepublishRequestBody is the request of POST /v1/cluster/republish.
type RepublishRequestBody struct {
	Topics []string `json:"topics,omitempty" maxLength:"249" doc:"state topics; default: all that are switched on"`
}

// StateTopicsBody is the response of GET and POST /v1/cluster/republish.
type StateTopicsBody struct {
	Topics []StateTopicBody `json:"topics" doc:"every state topic"`
}

// StateTopicBody is a [connectors.StateTopicProgress].
type StateTopicBody struct {
	Topic    string `json:"topic" doc:"name of the Kafka topic"`
	IsOn     bool   `json:"enabled" doc:"false while the outputs policy switches the topic off"`
	Shards   int    `json:"shards" doc:"shards that can have records for the topic"`
	Walked   int    `json:"published" doc:"shards whose records are all published"`
	Finished int    `json:"finished" doc:"shards whose stale keys are deleted too; the republish is over when this equals shards"`
	Problem  string `json:"problem,omitempty" doc:"why the republish cannot continue, and what to do"`
}

type republishInput struct{ Body RepublishRequestBody }

func (a *adminAPI) findRepublisher() (connectors.Republisher, error) {
	if r, ok := a.cluster.(connectors.Republisher); ok {
		return r, nil
	}
	return nil, problem.New(http.StatusConflict, problem.CodeRefused, "this cluster does not support republishing")
}

func (a *adminAPI) republishTopics(ctx context.Context, in *republishInput) (*route.Response[StateTopicsBody], error) {
	r, err := a.findRepublisher()
	if err != nil {
		return nil, err
	}
	if err := r.RepublishTopics(ctx, in.Body.Topics); err != nil {
		return nil, problemOfAdmin("republish", err)
	}
	return a.describeStateTopics(ctx, nil)
}

func (a *adminAPI) describeStateTopics(ctx context.Context, _ *struct{}) (*route.Response[StateTopicsBody], error) {
	r, err := a.findRepublisher()
	if err != nil {
		return nil, err
	}
	list, err := r.DescribeStateTopics(ctx)
	if err != nil {
		return nil, problemOfAdmin("progress of the republish", err)
	}
	body := StateTopicsBody{Topics: []StateTopicBody{}}
	for _, t := range list {
		body.Topics = append(body.Topics, StateTopicBody(t))
	}
	return backend.RespondWithIndex(ctx, a.cluster, "the cluster status can't be read", body)
}
