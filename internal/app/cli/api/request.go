package api

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"anabranch.dev/connectors/client/transport"
	"anabranch.dev/internal/app/cli/ui"
)

// Request is a request to a route below /v1. Create it with [Get] or [Post].
type Request = transport.Request

// Get returns a GET request. query may be nil.
func Get(query url.Values, segments ...string) Request { return transport.Get(query, segments...) }

// Post returns a POST request. body is nil, bytes to send as they are, or a value to
// encode as JSON.
func Post(body any, segments ...string) Request { return transport.Post(body, segments...) }

// Put is [Post] with the method PUT.
func Put(body any, segments ...string) Request { return transport.Put(body, segments...) }

// Delete returns a DELETE request.
func Delete(segments ...string) Request { return transport.Delete(segments...) }

// Call sends a request and returns the response, both decoded and as it came.
func Call[T any](ctx context.Context, c *Client, r Request) (v T, doc []byte, err error) {
	if doc, err = c.Send(ctx, r); err != nil {
		return v, nil, err
	}
	if err := json.Unmarshal(doc, &v); err != nil {
		return v, nil, fmt.Errorf("%s: cannot decode the response: %w", c.Addr, err)
	}
	return v, doc, nil
}

// CallAndPrint sends a request and prints the response, as a table through render.
func CallAndPrint[T any](ctx context.Context, c *Client, out *ui.Output, r Request, render func(*T, *ui.Page)) error {
	v, doc, err := Call[T](ctx, c, r)
	if err != nil {
		return err
	}
	return out.PrintDocument(doc, func(w *ui.Page) { render(&v, w) })
}

// NewCommand completes a command that calls a node and prints a result. It adds the client's flags and -o.
func NewCommand(cmd *cobra.Command, run func(c *Client, out *ui.Output, args []string) error) *cobra.Command {
	client, out := AddClientFlags(cmd), ui.AddOutputFlag(cmd)
	cmd.RunE = func(_ *cobra.Command, args []string) error { return run(client, out, args) }
	return cmd
}

// Lookup is one run of a get command, which reads what a node has under a key.
type Lookup struct {
	Client *Client
	Out    *ui.Output
	Key    string
	Query  url.Values // from the flags
	route  string
}

// View sends the requests of a get command and prints the answer.
type View func(ctx context.Context, l *Lookup) error

// NewLookupCommand completes a get command for a route such as /v1/stock/{sku}. Its argument is the key,
// if the route has one.
// The flags that cmd already has become the URL parameters of the same names, with _ for -.
func NewLookupCommand(cmd *cobra.Command, route string, view View) *cobra.Command {
	AddConsistencyFlag(cmd)
	var parameters []*pflag.Flag
	cmd.Flags().VisitAll(func(f *pflag.Flag) { parameters = append(parameters, f) })
	cmd.Args = cobra.ExactArgs(min(1, strings.Count(route, "{"))) // TYPE:VALUE is one argument for two parameters
	return NewCommand(cmd, func(client *Client, out *ui.Output, args []string) error {
		return view(cmd.Context(), &Lookup{Client: client, Out: out, Key: strings.Join(args, ""), Query: EncodeFlags(parameters), route: route})
	})
}

// AddConsistencyFlag gives a command the flag --consistency.
func AddConsistencyFlag(cmd *cobra.Command) *string {
	return cmd.Flags().String("consistency", "linearizable",
		"linearizable, or stale to read the node's local state, which may lag")
}

// Request returns the request for the key.
func (l *Lookup) Request() Request {
	segments := strings.Split(strings.TrimPrefix(l.route, "/v1/"), "/")
	if i := slices.IndexFunc(segments, func(s string) bool { return s[0] == '{' }); i >= 0 {
		segments[i] = l.Key
	}
	return Get(l.Query, segments...)
}

// EncodeFlags returns the flags that are set as URL parameters.
func EncodeFlags(flags []*pflag.Flag) url.Values {
	query := url.Values{}
	for _, f := range flags {
		values := []string{f.Value.String()}
		if repeated, ok := f.Value.(pflag.SliceValue); ok {
			values = repeated.GetSlice()
		}
		if f.Changed {
			query[strings.ReplaceAll(f.Name, "-", "_")] = values
		}
	}
	return query
}
