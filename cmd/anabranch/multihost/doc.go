// Package multihost tests a cluster whose nodes and Apache Kafka brokers each run on a host of their own, in the
// network namespaces of package hosts. The tests cut and delay links, kill hosts, and replace Kafka with its mirror.
// They judge the cluster only by its commands, its API and what a read_committed consumer sees.
//
// The package has only tests, all in the full tier. cluster_test.go and broker_test.go start the processes, and
// load_test.go places orders and times their results. standby_test.go and shop_test.go set the scene for a failover to
// a mirror.
package multihost
