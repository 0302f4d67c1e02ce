// Package erasuretest has a sample of every event that can name a person, and compares what a state still
// holds of an erased person with the list in docs/operate/privacy.md.
//
// Package retail sends the samples to cores in memory, and checks that no input type lacks one.
// cmd/anabranch/acceptance sends them to processes, which also sweep their files.
//
// Start at [ListSamples] and [Audit].
package erasuretest
