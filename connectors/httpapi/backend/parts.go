package backend

import (
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/topology"
)

// Parts is what a server offers to a feature. The feature's handler type embeds it.
//
// While only the OpenAPI document is built, Cluster and Decoder are nil and no handler is called.
type Parts struct {
	Plan    *topology.Plan
	Cluster connectors.Cluster
	Decoder connectors.Decoder
	Stages  *Stages
	Answers *Answers
	Intake  *Intake
	Audit   access.AuditFunc

	// OpenRecipient decrypts a customer's recipient. It may be nil. Only a customer card may show the value.
	OpenRecipient func(typ, sealed string) (value string, ok bool)

	MaxBodyBytes int64
	Timeout      time.Duration // of a request
}
