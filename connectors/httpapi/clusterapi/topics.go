package clusterapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
)

// addTopicRoutes adds the routes that change which Kafka topics are read, and how.
func (a *adminAPI) addTopicRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "GET /v1/topics", Rule: access.OperatorsOnly,
		ID: "list-topics", Summary: "List the topics that were added or given a mapping"}, a.listTopics)
	route.Add(r, route.Route{Pattern: "PUT /v1/topics/{topic}", Rule: access.AllRightsOnly,
		ID: "put-topic", Summary: "Add an input topic, or replace a topic's mapping"}, a.putTopic)
	route.Add(r, route.Route{Pattern: "DELETE /v1/topics/{topic}", Rule: access.AllRightsOnly,
		ID: "remove-topic", Summary: "Stop reading a topic that was added"}, a.removeTopic)
}

// TopicSettings say how a topic is read.
type TopicSettings struct {
	Input   string          `json:"input" doc:"alias of the input that the topic feeds"`
	Start   string          `json:"start,omitempty" doc:"earliest, latest, a time, an offset, or offsets by partition such as 0:120,1:98"`
	Mapping json.RawMessage `json:"mapping,omitempty" doc:"converts the topic's records into events"`
}

// TopicBody is a topic as it is stored.
type TopicBody struct {
	Topic string `json:"topic" doc:"the topic's name in Kafka"`
	TopicSettings
	Version uint64 `json:"version" doc:"version number of the topic's mapping"`
}

// TopicsBody lists topics by name.
type TopicsBody struct {
	Topics []TopicBody `json:"topics"` // the topics
}

type putTopicInput struct {
	Topic string `path:"topic"`
	Body  TopicSettings
}

type removeTopicInput struct {
	Topic string `path:"topic"`
}

type topicRemovedBody struct {
	Removed string `json:"removed"` // the topic that was removed
}

func newTopicBody(t connectors.Topic) TopicBody {
	return TopicBody{t.Name, TopicSettings{t.Input, t.Start, json.RawMessage(t.Mapping)}, t.Version}
}

func (a *adminAPI) listTopics(ctx context.Context, _ *struct{}) (*route.Response[TopicsBody], error) {
	return callTopicKeeper(ctx, a, "topics", func(k connectors.TopicKeeper) (TopicsBody, error) {
		list, err := k.ListTopics(ctx)
		return TopicsBody{Topics: route.MapBodies(list, newTopicBody)}, err
	})
}

func (a *adminAPI) putTopic(ctx context.Context, in *putTopicInput) (*route.Response[TopicBody], error) {
	return callTopicKeeper(ctx, a, "topic "+in.Topic, func(k connectors.TopicKeeper) (TopicBody, error) {
		var mapping bytes.Buffer
		if raw := in.Body.Mapping; len(raw) > 0 && string(raw) != "null" {
			if err := json.Compact(&mapping, raw); err != nil {
				return TopicBody{}, err
			}
		}
		t, err := k.PutTopic(ctx, connectors.Topic{Name: in.Topic, Input: in.Body.Input, Start: in.Body.Start, Mapping: mapping.String()})
		return newTopicBody(t), err
	})
}

func (a *adminAPI) removeTopic(ctx context.Context, in *removeTopicInput) (*route.Response[topicRemovedBody], error) {
	return callTopicKeeper(ctx, a, "topic "+in.Topic, func(k connectors.TopicKeeper) (topicRemovedBody, error) {
		return topicRemovedBody{in.Topic}, k.RemoveTopic(ctx, in.Topic)
	})
}

func callTopicKeeper[B any](ctx context.Context, a *adminAPI, what string, call func(connectors.TopicKeeper) (B, error)) (*route.Response[B], error) {
	keeper, ok := a.cluster.(connectors.TopicKeeper)
	if !ok {
		return nil, problem.New(http.StatusConflict, problem.CodeRefused,
			"this cluster reads only the topics of its configuration, "+
				"so topics can't be added or removed through the API")
	}
	switch body, err := call(keeper); {
	case errors.Is(err, connectors.ErrTopicInvalid):
		return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeRefused, what+": "+err.Error())
	case err != nil:
		return nil, problemOfAdmin(what, err)
	default:
		return backend.RespondWithIndex(ctx, a.cluster, what+": done, but the cluster status can't be read", body)
	}
}
