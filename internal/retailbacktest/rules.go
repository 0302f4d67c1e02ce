package retailbacktest

// attachRules wraps the ports of history and of each trial.
func (b *Backtest) attachRules() {}
