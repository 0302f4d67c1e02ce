// Package eventcmd holds the commands that follow events through a cluster: 'event send' puts them in,
// tail shows what comes out, and dead-letters shows, redrives and dismisses what could not be applied.
//
// They take events of any type, and reach a cluster only through its HTTP API, never through Kafka.
//
// Start at [NewEvent]. Files are named after their commands.
package eventcmd
