package health

// ConfigWarnings warns of a configuration file that could not be reached, unless unreachable is nil.
// The error must name the file.
func ConfigWarnings(unreachable error) []Warning {
	if unreachable == nil {
		return nil
	}

	var w warnings
	w.warn("config-unreachable", "let the node's user read the file and open the directories above it, then restart the node. "+
		"If there is no such file, set XDG_CONFIG_HOME to a directory that this user can open",
		"the configuration file cannot be reached, so any settings in it do not apply: %v", unreachable)
	return w.all
}
