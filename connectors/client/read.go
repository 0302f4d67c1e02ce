package client

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"net/url"
	"time"

	"anabranch.dev/connectors/client/transport"
	"anabranch.dev/state"
)

// Get reads a lookup, or any other GET endpoint. path is the path below /v1 without escapes, such as "stock", "teapot".
// query may be nil. A key that does not exist gives a [*Problem] with the code "not_found".
//
// T is a struct with the fields that you need, named by json tags. Its fields may be structs of package event,
// [state.Decimal] for money and [state.Time]. Use [encoding/json.RawMessage] as T to get the response as it is.
func Get[T any](ctx context.Context, c *Client, query url.Values, path ...string) (T, error) {
	var result T
	err := c.read(ctx, query, path, &result)
	return result, err
}

func (c *Client) read(ctx context.Context, query url.Values, path []string, result any) error {
	if len(path) == 0 {
		return errors.New("get: the path is empty")
	}
	response, err := c.call(ctx, transport.Get(query, path...), result)
	if err != nil {
		return fmt.Errorf("get %s: %w", path[0], err) // the rest of the path may hold a customer's identifier
	}
	// A node ignores an unknown parameter, so a misspelled filter would select everything.
	if unknown := response.Header.Get("Anabranch-Unknown-Parameters"); unknown != "" {
		return fmt.Errorf("get %s: %s does not know these query parameters: %s", path[0], response.Addr, unknown)
	}
	return nil
}

// IncompleteError follows the last item of a list from which the cluster has omitted old items, because
// limits.index_memory is exhausted.
type IncompleteError struct {
	List  string
	Since state.Time // the items from this time on are complete
}

func (e *IncompleteError) Error() string {
	return fmt.Sprintf("list %s: items before %s are omitted, because limits.index_memory is exhausted", e.List, e.Since)
}

// List iterates over a list such as "orders", and fetches each page when it is needed. T is an item; see [Get].
// query has the filters, and may be nil. Its "limit" is the size of a page. An error ends the iteration.
func List[T any](ctx context.Context, c *Client, query url.Values, name string) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		var since state.Time
		pageQuery := url.Values{}
		maps.Copy(pageQuery, query)
		for {
			var page struct {
				Items []T
				Next  string
				Since state.Time
			}
			err := c.read(ctx, pageQuery, []string{name}, &page)
			if err == nil && page.Items == nil {
				err = fmt.Errorf("list %s: the response has no items; read this endpoint with Get", name)
			}
			if err != nil {
				yield(none, err)
				return
			}
			for _, item := range page.Items {
				if !yield(item, nil) {
					return
				}
			}
			since = max(since, page.Since)
			if page.Next == "" {
				break
			}
			pageQuery.Set("after", page.Next)
		}
		if since != 0 && !startsAtOrAfter(query, since) {
			yield(none, &IncompleteError{name, since})
		}
	}
}

// startsAtOrAfter reports whether a query selects no item before t.
func startsAtOrAfter(query url.Values, t state.Time) bool {
	from, err := time.Parse(time.RFC3339, query.Get("from"))
	return err == nil && state.TimeOf(from) >= t
}
