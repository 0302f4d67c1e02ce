// Package metrics is the only package that imports the Prometheus client. A [Registry] belongs
// to one node. [Registry.Group] returns one group's instruments, which are cheap enough for the
// hot path. Values that can be read on demand are not counted there: they are registered with
// [Registry.Watch] and read at each scrape.
//
// Names are anabranch_<part>_<what>_<unit>; latencies are native histograms in seconds.
package metrics
