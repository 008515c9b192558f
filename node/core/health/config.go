package health

import "pyvnode/node/base/settings"

// ConfigWarnings warns of a configuration file that could not be reached, unless unreachable is nil.
// The error must name the file.
func ConfigWarnings(unreachable error) []Warning {
	if unreachable == nil {
		return nil
	}

	var w warnings
	w.warn("config-unreachable", settings.UnreachableHint, "the configuration file cannot be reached, so the node cannot start: %v", unreachable)
	return w.all
}
