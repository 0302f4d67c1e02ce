package retailapi

import (
	"context"
	"errors"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/backend"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/rfid"
)

// tagAPI shows where an RFID tag is.
type tagAPI struct{ backend.Parts }

// addTagRoutes adds the route of tags. It is no lookup, because a tag's key has many notations.
func addTagRoutes(r *route.Router, parts backend.Parts) {
	r.AllowList("readers", access.Allow(access.ScopeOwn, access.RoleStock))
	q := findShipped(parts.Plan, "tag", "status")
	if q == nil {
		return
	}
	a := &tagAPI{parts}
	route.Add(r, route.Route{Pattern: "GET /v1/tags/{epc}", Rule: access.Allow(access.ScopeOwn, access.RoleStock),
		ID: "get-tag", Summary: "What a tag is attached to, and where it is or was last seen",
		Response: r.Schemas.DescribeAnswer(q, "TagStatus")}, a.getTag)
}

var tagEntries = []accessEntry{
	entryFor(func(e *event.TagRead) eventAccess {
		return eventAccess{owner: func(s sending) error { return s.checkReader(s.ctx, e.Reader, false) }}
	}),
	entryFor(func(e *event.TagsRead) eventAccess {
		return eventAccess{owner: func(s sending) error {
			if e.Session != "" {
				if err := s.checkCount(s.ctx, e.Session, false); err != nil {
					return err
				}
			}
			return s.checkReader(s.ctx, e.Reader, e.Session != "")
		}}
	}),
	fixedEntry(eventAccess{}, &event.Reader{}, &event.TagDescribed{}),
	fixedEntry(eventAccess{rule: access.Allow(access.ScopeNone, access.RoleAct)}, &event.EPCISEvent{}),
	entryFor(func(r *event.DeliveryConfirmed) recordAccess { return recordAt(r.Location) }),
	entryFor(func(a *rfid.TagStatus) answerAccess { return answerAt(a.Location) }),
	fixedEntry(answerAccess{}, &event.Reader{}),
}

type tagInput struct {
	route.ReadInput
	EPC string `path:"epc" doc:"the EPC, in any notation that is accepted for tag reads" example:"3034257BF7194E4000001A85"`
}

func (a *tagAPI) getTag(ctx context.Context, in *tagInput) (*route.RawResponse, error) {
	key := wire.TagKey(in.EPC)
	if err := backend.CheckKey("tag", key); err != nil {
		return nil, err
	}
	status, index, err := backend.Query[rfid.TagStatus](ctx, a.Stages, "tag", "status", key, &operators.NoQuestion{}, in.Consistency)
	// Earlier releases took some notations for a shop's own codes, and stored those tags under the text.
	if former := rfid.IdentifyTag(in.EPC).EPC; former != key && errors.Is(err, connectors.ErrNotFound) && backend.CheckKey("tag", former) == nil {
		status, index, err = backend.Query[rfid.TagStatus](ctx, a.Stages, "tag", "status", former, &operators.NoQuestion{}, in.Consistency)
	}
	return a.Answers.Reveal(ctx, "tag "+key, status, index, err)
}
