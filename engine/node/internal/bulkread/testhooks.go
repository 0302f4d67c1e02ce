package bulkread

// The tests of whole nodes, in package node, reach into this package through these methods. Nothing else calls them.

// TestingCountRunning returns how many replicas run on this node.
func (vs *Views) TestingCountRunning() int { return len(vs.listRunning()) }

// TestingCountLoans returns how many views are lent.
func (lr *LentRows) TestingCountLoans() int {
	lr.mu.Lock()
	defer lr.mu.Unlock()
	return len(lr.loans)
}

// TestingExpireLoans ends all loans soon, as if their borrowers had not renewed them.
func (lr *LentRows) TestingExpireLoans() {
	lr.mu.Lock()
	defer lr.mu.Unlock()
	for _, l := range lr.loans {
		l.expiry.Reset(0)
	}
}
