package httpapi

import (
	"context"
	"errors"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators/rfid"
)

// registerTags adds the route of tags. It is no lookup, because a tag's key has many notations.
func (a *api) registerTags() {
	if q := findShipped(a.cfg.Plan, "tag", "status"); q != nil {
		addQueryRoute(a, "/v1/tags/{epc}", "get-tag", "What a tag is attached to, and where it is or was last seen",
			a.schemas.describeAnswer(q, "TagStatus"), a.getTag)
	}
}

type tagInput struct {
	ReadInput
	EPC string `path:"epc" doc:"in any notation that a read may have" example:"3034257BF7194E4000001A85"`
}

func (a *api) getTag(ctx context.Context, in *tagInput) (*rawResponse, error) {
	key := wire.TagKey(in.EPC)
	if err := checkKey("tag", key); err != nil {
		return nil, err
	}
	status, index, err := queryStage[rfid.TagStatus](ctx, a, "tag", "status", key, &rfid.TagQuestion{}, in.Consistency)
	// Earlier releases took some notations for a shop's own codes, and stored those tags under the text.
	if former := rfid.IdentifyTag(in.EPC).EPC; former != key && errors.Is(err, connectors.ErrNotFound) && checkKey("tag", former) == nil {
		status, index, err = queryStage[rfid.TagStatus](ctx, a, "tag", "status", former, &rfid.TagQuestion{}, in.Consistency)
	}
	return a.revealAnswer(ctx, "tag "+key, status, index, err)
}
