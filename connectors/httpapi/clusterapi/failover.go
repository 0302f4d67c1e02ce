package clusterapi

import (
	"context"
	"net/http"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/state"
)

// addFailoverRoutes adds the routes that continue after Kafka, or some of its records, were lost.
func (a *adminAPI) addFailoverRoutes(r *route.Router) {
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/switch-kafka", Rule: access.OperatorsOnly,
		ID: "switch-kafka", Summary: "Continue on a mirror of the Kafka topics"}, a.switchKafka)
	route.Add(r, route.Route{Pattern: "POST /v1/cluster/accept-gap", Rule: access.OperatorsOnly,
		ID: "accept-gap", Summary: "Resume inputs whose unread records Kafka no longer has"}, a.acceptGaps)
}

// SwitchRequestBody is the request of POST /v1/cluster/switch-kafka.
type SwitchRequestBody struct {
	ID     string            `json:"id" minLength:"1" maxLength:"100" doc:"any text that identifies this request; until the response has done, repeat the request to the same node"`
	DryRun bool              `json:"dry_run,omitempty" doc:"only report what would be done"`
	Resend []string          `json:"resend,omitempty" maxLength:"249" doc:"further output topics whose missing records are resent"`
	Starts map[string]string `json:"starts,omitempty" doc:"by input topic, where to resume instead of searching: earliest, latest, a time, or offsets such as 0:120,1:98"`
}

// SwitchAnswerBody is the response of POST /v1/cluster/switch-kafka.
type SwitchAnswerBody struct {
	Done     bool                 `json:"done" doc:"false while the switch is running; the other fields are then absent"`
	Cluster  string               `json:"kafka_cluster,omitempty" doc:"id of the Kafka cluster that the nodes reach"`
	Groups   []int                `json:"groups,omitempty" doc:"groups whose delivery moves to that cluster"`
	Inputs   []ResumedInputBody   `json:"inputs,omitempty"`   // where each input partition resumes
	Outputs  []ComparedOutputBody `json:"outputs,omitempty"`  // how each output topic compares with the mirror
	Warnings []string             `json:"warnings,omitempty"` // the risks of the switch
}

// ResumedInputBody is a [connectors.ResumedInput].
type ResumedInputBody struct {
	Topic           string    `json:"topic"`
	Partition       int32     `json:"partition"`
	Method          string    `json:"method" enum:"matched,behind,by_time,unread,given" doc:"how the offset was chosen"`
	OldOffset       int64     `json:"old_offset" doc:"next offset in the lost partition"`
	Offset          int64     `json:"offset" doc:"next offset in the mirror"`
	End             int64     `json:"end" doc:"end offset in the mirror"`
	CompleteThrough time.Time `json:"complete_through,omitzero" doc:"latest Kafka timestamp of the records that were applied or mirrored; producers must resend later records"`
}

// ComparedOutputBody is a [connectors.ComparedOutput].
type ComparedOutputBody struct {
	Topic         string    `json:"topic"`
	Checked       int64     `json:"checked" doc:"records that were looked for in the mirror"`
	Resent        int64     `json:"resent" doc:"missing records that are sent"`
	Missing       int64     `json:"missing" doc:"missing records that are not sent"`
	From          time.Time `json:"from,omitzero" doc:"time of the first record that the mirror lacked"`
	Until         time.Time `json:"until,omitzero" doc:"time of the last record that the mirror lacked"`
	IsUnchecked   bool      `json:"unchecked,omitempty" doc:"records from before the resend window may be missing too"`
	MirroredUntil time.Time `json:"mirrored_until,omitzero" doc:"if unchecked, the earliest of the last timestamps of the mirror's partitions"`
}

// GapRequestBody is the request of POST /v1/cluster/accept-gap.
type GapRequestBody struct {
	Topics []string `json:"topics,omitempty" maxLength:"249" doc:"input topics; default: all"`
	DryRun bool     `json:"dry_run,omitempty" doc:"only list the gaps"`
}

// GapAnswerBody is the response of POST /v1/cluster/accept-gap.
type GapAnswerBody struct {
	Gaps []GapBody `json:"gaps"` // the gaps in the input topics
}

// GapBody is a [connectors.Gap].
type GapBody struct {
	Topic         string `json:"topic"`
	Partition     int32  `json:"partition"`
	Reason        string `json:"reason" enum:"retention,topic_recreated"` // why the records are missing
	From          int64  `json:"from" doc:"first offset that was not read"`
	Resume        int64  `json:"resume" doc:"offset at which reading continues"`
	HasOldRecords bool   `json:"old_records,omitempty" doc:"the new partition begins with a record that may already have been applied"`
}

type switchInput struct{ Body SwitchRequestBody }

type gapInput struct{ Body GapRequestBody }

func (a *adminAPI) findSwitcher() (connectors.KafkaSwitcher, error) {
	if s, ok := a.cluster.(connectors.KafkaSwitcher); ok {
		return s, nil
	}
	return nil, problem.New(http.StatusConflict, problem.CodeRefused, "this cluster does not support changes of its Kafka")
}

// wallTimeOrZero keeps a time of 0 out of the response.
func wallTimeOrZero(t state.Time) time.Time {
	if t <= 0 {
		return time.Time{}
	}
	return t.Wall().UTC()
}

func (a *adminAPI) switchKafka(ctx context.Context, in *switchInput) (*route.Response[SwitchAnswerBody], error) {
	s, err := a.findSwitcher()
	if err != nil {
		return nil, err
	}
	report, err := s.SwitchKafka(ctx, connectors.SwitchRequest(in.Body))
	if err != nil {
		return nil, problemOfAdmin("switch of Kafka", err)
	}
	body := SwitchAnswerBody{Done: report.Done, Cluster: report.Cluster, Groups: report.Groups, Warnings: report.Warnings}
	for _, p := range report.Inputs {
		body.Inputs = append(body.Inputs,
			ResumedInputBody{p.Topic, p.Partition, p.Method, p.OldOffset, p.Offset, p.End, wallTimeOrZero(p.CompleteThrough)})
	}
	for _, t := range report.Outputs {
		body.Outputs = append(body.Outputs, ComparedOutputBody{t.Topic, t.Checked, t.Resent, t.Missing,
			wallTimeOrZero(t.From), wallTimeOrZero(t.Until), t.IsUnchecked, wallTimeOrZero(t.MirroredUntil)})
	}
	return backend.RespondWithIndex(ctx, a.cluster, "the request was taken, but the cluster status can't be read", body)
}

func (a *adminAPI) acceptGaps(ctx context.Context, in *gapInput) (*route.Response[GapAnswerBody], error) {
	s, err := a.findSwitcher()
	if err != nil {
		return nil, err
	}
	gaps, err := s.AcceptGaps(ctx, in.Body.Topics, in.Body.DryRun)
	if err != nil {
		return nil, problemOfAdmin("accepting gaps", err)
	}
	body := GapAnswerBody{Gaps: []GapBody{}}
	for _, gap := range gaps {
		body.Gaps = append(body.Gaps, GapBody(gap))
	}
	return backend.RespondWithIndex(ctx, a.cluster, "the request was applied, but the cluster status can't be read", body)
}
