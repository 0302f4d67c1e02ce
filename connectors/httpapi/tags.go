package httpapi

import "anabranch.dev/connectors/httpapi/route"

// commonTags group the operations that every plan has.
var commonTags = []route.Tag{
	{Name: "events", Description: "Send events, and follow the output records.",
		Resources: []string{"events", "live"}},
	{Name: "dead-letters", Description: "Inspect and handle the events and messages that could not be processed.",
		Resources: []string{"dead-letters", "dead-letter-counts"}},
	{Name: "cluster", Description: "Monitor and administer the cluster, its Raft groups, shards and topics.",
		Resources: []string{"healthz", "readyz", "activity", "cluster", "groups", "shards", "topics"}},
	{Name: "access", Description: "Sign in, and see what a token permits.",
		Resources: []string{"token", "sign-in"}},
	{Name: "privacy", Description: "Preview, follow and finish erasures of personal data.",
		Resources: []string{"erasures", "erasure-previews"}},
}
