package httpapi

import (
	"context"
	"maps"
	"net"
	"net/http"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/connectors/httpapi/problem"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/engine/core"
	"anabranch.dev/topology"
)

// liveAPI streams outgoing records from the shared [feed].
type liveAPI struct {
	feeds       *feedHub
	recordRules map[string]access.Rule // by type
	audit       access.AuditFunc
}

// addRoute admits every token. Each record has a rule of its own, which the document shows too.
// example is a value of the parameter types, or empty.
func (a *liveAPI) addRoute(r *route.Router, plan *topology.Plan, example string) {
	op := route.Add(r, route.Route{Pattern: "GET " + livePath, Rule: access.Allow(access.ScopeOwn, access.ListRoles()...).ForBrands(access.ScopeOwn), Streams: true,
		ID: "live", Summary: "Stream decisions as server-sent events once they are replicated",
		Description: "The event name is the record's type, the id is its decision id, " +
			"and the data is the record as published to Kafka. " +
			"A client that reads too slowly gets an event \"lost\" with {\"records\":N} instead of the missed records."},
		func(ctx context.Context, in *liveInput) (*huma.StreamResponse, error) {
			types, err := a.chooseTypes(access.CallerOf(ctx), parseTypes(in.Types))
			if err != nil {
				return nil, err
			}
			return &huma.StreamResponse{Body: func(ctx huma.Context) { a.streamFeed(ctx, types) }}, nil
		})
	if example != "" {
		op.Parameters[0].Schema.Examples = []any{example}
	}
	documentTypeRules(op, plan, a.recordRules)
}

// listRecordRules returns the rule of each record type of a plan.
func listRecordRules(plan *topology.Plan, policy access.Policy) map[string]access.Rule {
	rules := map[string]access.Rule{core.DeadLetterType: {Roles: []access.Role{access.RoleOperate}, Also: []access.Role{access.RoleCustomers}, Scope: access.ScopeNone}}
	for _, s := range plan.Sinks {
		rule := policy.FindRecordRule(s)
		if other, shared := rules[s.Port.Name]; shared && !reflect.DeepEqual(other, rule) { // readers choose by name alone
			rule = access.AllRightsOnly
		}
		rules[s.Port.Name] = rule
	}
	return rules
}

const (
	livePath = "/v1/live"
	// liveHeartbeat is the interval of keep-alive comments.
	liveHeartbeat = 30 * time.Second
	// liveWriteTimeout is how long a reader may take for feedBatch bytes before it is disconnected.
	liveWriteTimeout = time.Minute
	// liveBufferBytes bounds a reader's socket buffer, which would otherwise grow to megabytes for a slow one.
	liveBufferBytes = 32 << 10
	// lapsedComment tells a reader why its feed ends.
	lapsedComment = ": the token has expired or was withdrawn\n\n"
)

type liveInput struct {
	Types string `query:"types" maxLength:"1024" doc:"comma-separated event types; default: all types that the token may read, except types with personal data if auditing is enabled"`
}

// streamFeed copies the feed to the client until one of them ends. The feed, not this
// goroutine, drops what a slow client has no room for.
func (a *liveAPI) streamFeed(hctx huma.Context, types []string) {
	ctx := hctx.Context()
	hctx.SetHeader("Content-Type", "text/event-stream")
	hctx.SetHeader("Cache-Control", "no-store")
	hctx.SetStatus(http.StatusOK)
	if hctx.Method() == http.MethodHead { // the client sends its next request on this connection
		return
	}
	limitSocketBuffer(ctx)
	_, w := humago.Unwrap(hctx)
	caller := access.CallerOf(ctx)
	out := liveWriter{w: w, caller: caller, control: http.NewResponseController(w)}
	if a.audit != nil && slices.ContainsFunc(types, func(t string) bool { return a.recordRules[t].RevealsCustomers() }) {
		out.audit = func(texts [][]byte) error { return a.audit.RecordTexts(ctx, texts...) }
	}
	// The server's read timeout would end the feed. Writers without deadlines (in tests) return an
	// error, which is ignored here and below.
	_ = out.control.SetReadDeadline(time.Time{})
	feed, reader := a.feeds.joinFeed(caller, types)
	defer a.feeds.leaveFeed(feed, reader)
	if !out.writeFrames([]byte("retry: 1000\n: live\n\n")) {
		return
	}
	stop, _ := ctx.Value(shutdownKey{}).(<-chan struct{}) // nil, and never ready, without Serve
	beat := time.NewTicker(liveHeartbeat)
	defer beat.Stop()
	var expired <-chan time.Time
	if !caller.Expires.IsZero() {
		expired = time.After(time.Until(caller.Expires))
	}
	for {
		select {
		case <-ctx.Done():
			return
		case <-stop:
			return
		case <-caller.Withdrawn:
			out.writeFrames([]byte(lapsedComment))
			return
		case <-expired:
			out.writeFrames([]byte(lapsedComment))
			return
		case <-feed.watchEnded:
			out.drainFeed(feed, reader)
			return
		case <-beat.C:
			if !out.writeFrames([]byte(": alive\n\n")) {
				return
			}
		case <-reader.wake:
			if !out.drainFeed(feed, reader) {
				return
			}
		}
	}
}

// liveWriter writes server-sent events.
type liveWriter struct {
	w       http.ResponseWriter
	caller  *access.Caller
	control *http.ResponseController
	audit   func(texts [][]byte) error // nil if no frame needs it
}

// writeFrames writes texts and says whether the client is still there.
func (o *liveWriter) writeFrames(texts ...[]byte) bool {
	_ = o.control.SetWriteDeadline(time.Now().Add(liveWriteTimeout))
	for _, text := range texts {
		if _, err := o.w.Write(text); err != nil {
			return false
		}
	}
	return o.control.Flush() == nil
}

// drainFeed writes all pending frames, and reports whether the feed can go on.
func (o *liveWriter) drainFeed(f *feed, reader *feedReader) bool {
	for more := true; more; {
		var texts [][]byte
		texts, more = f.readFrames(reader)
		if o.caller.HasLapsed() { // a reader that stays behind never leaves this loop
			o.writeFrames([]byte(lapsedComment))
			return false
		}
		if o.audit != nil {
			if err := o.audit(texts); err != nil { // the status is sent, so a comment must tell why the feed ends
				o.writeFrames([]byte(": " + strings.ReplaceAll(err.Error(), "\n", " ") + "\n\n"))
				return false
			}
		}
		if len(texts) > 0 && !o.writeFrames(texts...) {
			return false
		}
	}
	return true
}

// limitSocketBuffer shrinks the socket buffer of a request's connection, if that is known.
func limitSocketBuffer(ctx context.Context) {
	conn, _ := ctx.Value(connectionKey{}).(net.Conn)
	if tls, ok := conn.(interface{ NetConn() net.Conn }); ok {
		conn = tls.NetConn()
	}
	if c, ok := conn.(interface{ SetWriteBuffer(bytes int) error }); ok {
		_ = c.SetWriteBuffer(liveBufferBytes) // a connection that is gone ends the feed by itself
	}
}

// chooseTypes returns the record types that a caller gets; none means all. It refuses to be asked for
// types that are forbidden or never emitted: their reader would wait forever.
func (a *liveAPI) chooseTypes(c *access.Caller, asked []string) ([]string, error) {
	known := slices.Sorted(maps.Keys(a.recordRules))
	for _, t := range asked {
		if !slices.Contains(known, t) {
			return nil, problem.New(http.StatusUnprocessableEntity, problem.CodeBadParameter,
				"types: "+strconv.Quote(t)+" is not one of "+strings.Join(known, ", "))
		}
		if err := c.CheckRule(t, a.recordRules[t]); err != nil {
			return nil, err
		}
	}
	if len(asked) > 0 || c.HasAllRights() && a.audit == nil {
		return asked, nil
	}
	// An open dashboard must not fill the audit with every customer.
	allowed := slices.DeleteFunc(known, func(t string) bool {
		r := a.recordRules[t]
		return c.CheckRule(t, r) != nil || a.audit != nil && r.RevealsCustomers()
	})
	if len(allowed) == 0 {
		return []string{keyNone}, nil
	}
	return allowed, nil
}

// parseTypes reads a list of types separated by commas; none means all.
func parseTypes(list string) (types []string) {
	for t := range strings.SplitSeq(list, ",") {
		if t = strings.TrimSpace(t); t != "" {
			types = append(types, t)
		}
	}
	return types
}
