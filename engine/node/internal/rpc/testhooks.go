package rpc

// The tests of whole nodes, in package node, reach into this package through this method. Nothing else calls it.

// TestingCountWaiting returns how many requests wait for a leader or for another node.
func (rt *Router) TestingCountWaiting() int64 { return rt.waiting.Load() }
