// Package secretcmd holds the commands that create a cluster's secrets: key for pseudonyms, and token for the API.
//
// They write files that only the owner can read, never overwrite a secret, and contact no node.
//
// Start at [NewKey] and [NewToken].
package secretcmd
