package operators

import "anabranch.dev/internal/lib/feature"

// ImportSource is the source of commands that tell of the past. The core takes them at any age, remembers no ids
// and keeps no dead letters, so their handlers must recognise a repeat themselves. Only the route for imports may use it.
const ImportSource = "anabranch:import"

// TypeImportClock is the type of an imported command that moves the replay clock of its group to the command's time.
const TypeImportClock = "import.clock"

// IsImport reports whether an import has led to a call. Timers inherit that.
func IsImport(c Context) bool {
	cause := c.Cause()
	return cause.Source == ImportSource && cause.Topic == "" && c.Level() >= feature.Imports
}

// EndImport makes what follows from a timer's call count as live, although an import has set the timer.
func EndImport(c Context) {
	if IsImport(c) {
		EngineOf(c).RestoreCause(Cause{})
	}
}
