// Command depots runs, queries and administers the example topology.
package main

import (
	"anabranch.dev/engine/app"

	"anabranch.dev/docs/example"
)

func main() { app.Main(app.Program{Name: "depots", Plan: example.Plan}) }
