// Package topiccmd holds the command topic, which has a running cluster read further Kafka topics, and
// tries their mappings beforehand.
//
// A trial decodes records exactly as a node of the same program would, but commits no offset and needs
// no node. The package reads the file of topics; connectors/mapping knows what a mapping means.
//
// Start at [NewTopic]. Files are named after their commands.
package topiccmd
