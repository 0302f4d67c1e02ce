// Package offline works on the data directory of a node that does not run. [Open] inspects one, [Restore] makes one
// from a snapshot, and [Recover] rewrites a survivor's after the cluster has lost its majority. Package node offers
// all three to programs.
//
// Restore and Recover begin a new incarnation of the cluster. They build the new directory beside the old one and
// rename it, so a failure never leaves half a node. Recover first renames the old one to DIR.before-incarnation-…, and
// a crash between the two renames leaves nothing at DIR. The package talks neither to other nodes nor to Kafka.
//
// Start at [Restore] or [Recover].
package offline
