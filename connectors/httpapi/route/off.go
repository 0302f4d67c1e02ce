package route

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"anabranch.dev/connectors/httpapi/access"
	"anabranch.dev/state"
)

// Switch is a feature that can be off, with the requests that are then told so.
type Switch struct {
	Off    FeatureOff
	Paths  []string                     // of GET routes; PATH?NAME is for the requests with that parameter
	Serves func(e state.Visitable) bool // whether an event is for the feature; it may be nil
}

// FeatureOff says that a feature is switched off.
type FeatureOff struct {
	Feature string `json:"feature" doc:"name of the feature"`
	Effect  string `json:"effect" doc:"what does not happen while the feature is disabled"`
	Command string `json:"command" doc:"the command that enables the feature"`
	Detail  string `json:"detail" doc:"the feature, effect and command as human-readable text"`
}

// Switches knows which of a server's features are off. Its zero value has none.
type Switches struct {
	All []Switch
	// ReadOff returns the names of those that are off. It returns none if it can't tell at once, because no request
	// may fail or hang for the sake of a remark.
	ReadOff func(ctx context.Context) []string
	// FindRefusal is asked about an event whose feature is off. It returns a code if the event asks for something that
	// it will not get, and "" if it is a fact that has its use all the same.
	FindRefusal func(ctx context.Context, e state.Visitable) (code string)
}

// ListOff returns all features that are off.
func (s *Switches) ListOff(ctx context.Context) []FeatureOff {
	return s.listWhere(ctx, func(Switch) bool { return true })
}

// ListOffFor returns those that an event is sent for.
func (s *Switches) ListOffFor(ctx context.Context, e state.Visitable) []FeatureOff {
	return s.listWhere(ctx, func(x Switch) bool { return x.Serves != nil && x.Serves(e) })
}

// listWhere asks the cluster only if some feature matches.
func (s *Switches) listWhere(ctx context.Context, matches func(Switch) bool) (off []FeatureOff) {
	if !slices.ContainsFunc(s.All, matches) {
		return nil
	}
	names := s.ReadOff(ctx)
	for _, x := range s.All {
		if matches(x) && slices.Contains(names, x.Off.Feature) {
			off = append(off, x.Off)
		}
	}
	return off
}

// isSwitched reports whether a GET route shows a feature that can be off.
func (s *Switches) isSwitched(path string) bool {
	return slices.ContainsFunc(s.All, func(x Switch) bool { return x.hasPath(path, func(string) bool { return true }) })
}

func (x *Switch) hasPath(path string, hasParameter func(name string) bool) bool {
	return slices.ContainsFunc(x.Paths, func(own string) bool {
		own, parameter, _ := strings.Cut(own, "?")
		return own == path && (parameter == "" || hasParameter(parameter))
	})
}

// noteOff is the middleware of such a route. Its answer then names what is off, even if it is a problem.
func (s *Switches) noteOff(ctx huma.Context, next func(huma.Context)) {
	hasParameter := func(name string) bool { // a token that is limited to brands always asks for those
		return ctx.Query(name) != "" || name == "brand" && access.CallerOf(ctx.Context()).IsTenant()
	}
	off := s.listWhere(ctx.Context(), func(x Switch) bool { return x.hasPath(ctx.Operation().Path, hasParameter) })
	for _, feature := range off {
		ctx.AppendHeader("Anabranch-Off", feature.Detail)
	}
	ctx.(*requestContext).off = off
	next(ctx)
}

// allowOff adds the member off to an operation's answers.
func (s *Schemas) allowOff(op *huma.Operation) {
	item := s.DescribeType(reflect.TypeFor[FeatureOff]())
	s.allowMember(op, "off", &huma.Schema{Type: huma.TypeArray, Items: item,
		Description: "disabled features that the endpoint needs"})
}
