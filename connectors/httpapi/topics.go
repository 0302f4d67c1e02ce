package httpapi

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"net/http"

	"anabranch.dev/connectors"
)

// registerTopics adds the routes that change which Kafka topics are read, and how.
func (a *api) registerTopics() {
	addTypedRoute(a, http.MethodGet, "/v1/topics", "list-topics", "The topics that were added or given a mapping", a.listTopics)
	addTypedRoute(a, http.MethodPut, "/v1/topics/{topic}", "put-topic", "Read a further topic, or replace a topic's mapping", a.putTopic)
	addTypedRoute(a, http.MethodDelete, "/v1/topics/{topic}", "remove-topic", "Stop reading a topic that was added", a.removeTopic)
}

// TopicSettings say how a topic is read.
type TopicSettings struct {
	Input   string          `json:"input" doc:"alias of the input that the topic feeds"`
	Start   string          `json:"start,omitempty" doc:"earliest, latest, a time, an offset, or offsets by partition such as 0:120,1:98"`
	Mapping json.RawMessage `json:"mapping,omitempty" doc:"turns its records into events"`
}

// TopicBody is a topic as it is stored.
type TopicBody struct {
	Topic string `json:"topic" doc:"its name in Kafka"`
	TopicSettings
	Version uint64 `json:"version" doc:"counts its mappings"`
}

// TopicsBody lists topics by name.
type TopicsBody struct {
	Topics []TopicBody `json:"topics"`
}

type putTopicInput struct {
	Topic string `path:"topic"`
	Body  TopicSettings
}

type removeTopicInput struct {
	Topic string `path:"topic"`
}

type topicRemovedBody struct {
	Removed string `json:"removed"`
}

func newTopicBody(t connectors.Topic) TopicBody {
	return TopicBody{t.Name, TopicSettings{t.Input, t.Start, json.RawMessage(t.Mapping)}, t.Version}
}

func (a *api) listTopics(ctx context.Context, _ *struct{}) (*response[TopicsBody], error) {
	return callTopicKeeper(ctx, a, "topics", func(k connectors.TopicKeeper) (TopicsBody, error) {
		list, err := k.ListTopics(ctx)
		body := TopicsBody{Topics: []TopicBody{}}
		for _, t := range list {
			body.Topics = append(body.Topics, newTopicBody(t))
		}
		return body, err
	})
}

func (a *api) putTopic(ctx context.Context, in *putTopicInput) (*response[TopicBody], error) {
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

func (a *api) removeTopic(ctx context.Context, in *removeTopicInput) (*response[topicRemovedBody], error) {
	return callTopicKeeper(ctx, a, "topic "+in.Topic, func(k connectors.TopicKeeper) (topicRemovedBody, error) {
		return topicRemovedBody{in.Topic}, k.RemoveTopic(ctx, in.Topic)
	})
}

func callTopicKeeper[B any](ctx context.Context, a *api, what string, call func(connectors.TopicKeeper) (B, error)) (*response[B], error) {
	keeper, ok := a.cfg.Cluster.(connectors.TopicKeeper)
	if !ok {
		return nil, newProblem(http.StatusConflict, codeRefused, "this cluster reads only the topics of its configuration")
	}
	switch body, err := call(keeper); {
	case errors.Is(err, connectors.ErrTopicInvalid):
		return nil, newProblem(http.StatusUnprocessableEntity, codeRefused, what+": "+err.Error())
	case err != nil:
		return nil, problemOfAdmin(what, err)
	default:
		return respondWithIndex(ctx, a, what+": done; status", body)
	}
}
