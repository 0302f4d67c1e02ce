// Package app runs a topology of your own, with the same replicated log, state and Kafka
// connectors as the retail topology.
//
// [Main] turns a plan into a complete program, with dev, serve, cluster, snapshot and
// the other commands for operating it. [Open] returns just a node, for embedding, and
// starts nothing. To form a cluster of such nodes, give each the same Config except for
// ID, Dir and Peer, and call Init on one.
//
// This package links all routes and input formats of retail, which a plan needs if it holds shipped
// operators or takes their formats. A plan that does neither makes a smaller program with engine/program.
//
// Input is JSON in Anabranch's envelope. A [Program] keeps all fields unless it has Codes.
// [Open] does so with Verbatim; otherwise it drops strings that could be personal data.
//
// Start at [Main] or [Open]. docs/example is a complete topology, and package apptest
// runs one in a test.
package app
