// Package config reads a node's configuration file.
//
// It is strict: unknown or repeated keys, wrong units, values out of range and
// conflicting values are faults. [Load] reports all of them at once, with file, line and
// column. No key is accepted and ignored. The environment variable
// ANABRANCH_<SECTION>_<KEY> overrides the file.
//
// [Config.Print] writes the effective settings as an equivalent file. They hold no
// secrets, only the names of files with secrets.
//
// It reads only the file and the environment, and does not check that a certificate is
// readable or a port free. It starts no goroutine.
//
// Start at [Load]; key.go lists all keys with their defaults and limits.
package config
