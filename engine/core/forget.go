package core

import "anabranch.dev/internal/lib/feature"

// This file has the methods of [call] that are about forgetting.

// CountForgotten is what [operators.CountForgotten] asks for. It is no effect to [maxEffects], since it changes no result.
// Counts that follow each other are added up, so that a loop may count one by one.
func (c *call) CountForgotten(limit string, n int) {
	effects := *c.effects
	for i := len(effects) - 1; i >= c.firstEffect && effects[i].forgotten > 0; i-- {
		if effects[i].key == limit {
			effects[i].forgotten += n
			return
		}
	}
	c.addEffect(limit, nil).forgotten = n
}

// ForgetNumbers is what [operators.ForgetNumbers] asks for.
func (c *call) ForgetNumbers() {
	if c.level >= feature.ErasedBuyers {
		c.meter.CountRows(c.meta.ForgetNumbers(c.logTime))
	}
	if c.level >= feature.Retention {
		c.meta.HastenExpiry(c.logTime)
	}
}
