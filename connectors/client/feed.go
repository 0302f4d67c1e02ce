package client

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"anabranch.dev/connectors/client/transport"
)

// Feed is an open live feed. It has no history, so read the topics if you need every record. A Feed is not safe for
// concurrent use; to interrupt [Feed.Next], cancel the context of [Client.OpenFeed].
type Feed struct {
	events *transport.Feed
}

// Lost is the Data of a [Feed]'s record of type "lost", which stands for records that the reader has missed.
type Lost struct {
	Records int64 `json:"records"`
}

// OpenFeed subscribes to the output records of the given types. Without types, it subscribes to the node's default; see
// docs/reference/http.md#the-live-feed. The feed ends with ctx, or when it is closed.
func (c *Client) OpenFeed(ctx context.Context, types ...string) (*Feed, error) {
	query := url.Values{}
	if len(types) > 0 {
		query.Set("types", strings.Join(types, ","))
	}
	var f Feed
	err := c.retry(ctx, func() (err error) {
		f.events, err = c.transport.OpenFeed(ctx, transport.Get(query, "live"))
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("open the live feed: %w", err)
	}
	return &f, nil
}

// Next waits for the next record. Unlike on Kafka, a tombstone has all the common fields.
//
// The feed does not reconnect, because that would hide a gap. After an error, close it and open another.
func (f *Feed) Next() (Record, error) {
	e, err := f.events.ReadEvent()
	if err != nil {
		return Record{}, fmt.Errorf("read the live feed of %s: %w", f.events.Addr, err)
	}
	if e.Type == "lost" && e.ID == "" {
		r := Record{Type: e.Type, Data: new(Lost), Value: json.RawMessage(e.Data)}
		return r, r.Decode(r.Data)
	}
	return DecodeRecord(nil, []byte(e.Data))
}

// Close ends the subscription.
func (f *Feed) Close() { f.events.Close() }
