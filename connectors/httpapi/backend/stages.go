package backend

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// Stages asks the queries of a plan's stages. It checks no rights: see [Answers].
type Stages struct {
	plan    *topology.Plan
	cluster connectors.Cluster
}

// NewStages returns the stages of a plan that runs on a cluster.
func NewStages(plan *topology.Plan, cluster connectors.Cluster) *Stages {
	return &Stages{plan: plan, cluster: cluster}
}

// HasQuery reports whether the plan has a stage with this query.
func (s *Stages) HasQuery(stage, query string) bool { return s.plan.Query(stage, query) != nil }

// HasLevel reports whether the cluster has reached a feature level, so that every node knows the queries of that level's build.
func (s *Stages) HasLevel(level int) bool {
	levels, ok := s.cluster.(connectors.LevelReader)
	return !ok || levels.ReadLevel() >= level
}

// FindLostField names a field that a question sets although its feature level is not in force, or returns "".
func (s *Stages) FindLostField(question state.Visitable) string {
	levels, ok := s.cluster.(connectors.LevelReader)
	if !ok {
		return ""
	}
	return new(state.LevelCheck).FindLostField(question, uint8(levels.ReadLevel()))
}

// Ask runs a query, and returns its answer with the log index that it reflects.
func (s *Stages) Ask(ctx context.Context, stage, query, key string, question state.Visitable, consistency connectors.Consistency) (state.Visitable, uint64, error) {
	if !s.HasQuery(stage, query) {
		return nil, 0, problem.New(http.StatusNotFound, problem.CodeNotFound, "this topology has no query "+stage+"?"+query)
	}
	return s.cluster.Ask(ctx, stage, query, key, question, consistency)
}

// Query runs a query whose answer has type A.
func Query[A any](ctx context.Context, s *Stages, stage, query, key string, question state.Visitable, consistency connectors.Consistency) (*A, uint64, error) {
	answer, index, err := s.Ask(ctx, stage, query, key, question, consistency)
	if err != nil {
		return nil, 0, err
	}
	return any(answer).(*A), index, nil
}

// QueryIfKnown is a linearizable [Query] that returns nil if there is no answer, or if the plan has no such query.
// An invalid key has no answer either, and is left for the event's operator to reject.
func QueryIfKnown[A any](ctx context.Context, s *Stages, stage, query, key string, question state.Visitable) (*A, error) {
	if !s.HasQuery(stage, query) || CheckKey(query, key) != nil {
		return nil, nil
	}
	answer, _, err := Query[A](ctx, s, stage, query, key, question, connectors.Linearizable)
	if errors.Is(err, connectors.ErrNotFound) {
		return nil, nil
	}
	return answer, err
}

// ReadPage reads a page of a list.
func (s *Stages) ReadPage(ctx context.Context, q connectors.PageQuestion) (connectors.Page, error) {
	page, err := connectors.Page{}, connectors.ErrNoIndex
	if lister, ok := s.cluster.(connectors.Lister); ok {
		page, err = lister.ReadPage(ctx, q)
	}
	switch {
	case errors.Is(err, connectors.ErrBadCursor):
		return page, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter, err.Error())
	case errors.Is(err, connectors.ErrNoIndex):
		return page, problem.New(http.StatusNotFound, problem.CodeIndexOff, err.Error())
	case err != nil:
		return page, problem.Of("list "+q.List, err)
	}
	return page, nil
}

// FindDecision returns the stage and the key that made a decision.
func (s *Stages) FindDecision(ctx context.Context, id string) (stage, key string, err error) {
	return s.cluster.FindDecision(ctx, id)
}

// AskByID asks the stage that made a decision about it. The stage may be a user's, with a question of its own type.
func (s *Stages) AskByID(ctx context.Context, stage, query, key, id string, consistency connectors.Consistency) (state.Visitable, uint64, error) {
	var question state.Visitable
	if q := s.plan.Query(stage, query); q != nil {
		question = q.NewQuestion()
		if err := SetFields(question, map[string]any{"id": id}); err != nil {
			return nil, 0, err
		}
	}
	return s.Ask(ctx, stage, query, key, question, consistency)
}

// SetFields sets the named fields of a question, whatever its type, from their JSON values.
func SetFields(question state.Visitable, fields map[string]any) error {
	text, err := json.Marshal(fields)
	return cmp.Or(err, wire.UnmarshalVerbatim(text, question))
}

// CheckKey refuses an invalid key.
func CheckKey(what, key string) error {
	if key == "" || len(key) > state.MaxKeyBytes || strings.IndexByte(key, 0) >= 0 {
		return problem.New(http.StatusBadRequest, operators.CodeKeyInvalid,
			what+": a key must have 1 to "+strconv.Itoa(state.MaxKeyBytes)+" bytes and no NUL")
	}
	return nil
}
