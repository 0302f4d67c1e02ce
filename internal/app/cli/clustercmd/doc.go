// Package clustercmd holds the commands that form, inspect, change and repair a cluster: cluster and verify.
//
// They work through the HTTP API of any running node, and decide nothing that a node can decide. Three need
// no running node: 'cluster certificates' writes files, 'cluster recover' rewrites a stopped node's data
// directory, and verify may read one. None of them runs a node.
//
// Start at [NewCluster]. Files are named after their commands, and status.go has the status that most of them read.
package clustercmd
