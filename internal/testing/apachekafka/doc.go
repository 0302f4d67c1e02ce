// Package apachekafka runs Apache Kafka as local processes for tests and benchmarks. It
// needs Java and, the first time, Maven, but no containers.
//
// A [Cluster] is one broker, or three with replication 3 and two required in-sync
// replicas. Single brokers can be killed and restarted. The jars come from Maven Central
// into a shared cache; see [FetchJars].
//
// [RunMirrorMaker] starts MirrorMaker 2, which has jars of its own.
//
// It ends only processes that it started, and on Linux they die with their parent. One
// goroutine per broker waits for its process; [Cluster.Close] waits for them all.
//
// Start at [Run] in a test and at [Start] elsewhere.
package apachekafka
